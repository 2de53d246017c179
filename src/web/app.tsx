import { type ReactNode, Suspense } from 'react'
import { Button, Skeleton, Stack, Text } from '@mantine/core'
import { Link, Route, Switch } from 'wouter'
import { ClusterPage } from './nodes/cluster-page.tsx'
import { HomePage } from './home/home-page.tsx'
import { LatestResultPage } from './schedules/latest-result-page.tsx'
import { SettingsPage } from './settings/settings-page.tsx'
import { pageLater } from './shell/load-later.tsx'
import { PageTitle, usePageHeading } from './shell/page.tsx'
import { Shell } from './shell/shell.tsx'
import { SignInPage } from './sign-in/sign-in-page.tsx'
import { TermsPage } from './site/terms.tsx'
import { StartPage } from './start/start-page.tsx'
import { TokensPage } from './tokens/tokens-page.tsx'

// Loaded on demand: the code that shows output is large, and sessions do not need it.
const JobPage = pageLater(async () => (await import('./jobs/detail/job-page.tsx')).JobPage)

// Loaded on demand: sessions and jobs do not need what shows files.
const SweepPage = pageLater(async () => (await import('./jobs/sweep/sweep-page.tsx')).SweepPage)
const FilesPage = pageLater(async () => (await import('./files/page/files-page.tsx')).FilesPage)
const ViewPage = pageLater(async () => (await import('./files/view/view-page.tsx')).ViewPage)
const VersionsPage = pageLater(
  async () => (await import('./files/versions/versions-page.tsx')).VersionsPage,
)

const PublicationsPage = pageLater(
  async () => (await import('./publications/publications-page.tsx')).PublicationsPage,
)
const PublicationPage = pageLater(
  async () => (await import('./publications/publication-page.tsx')).PublicationPage,
)

const GitLinkPage = pageLater(
  async () => (await import('./git-link/git-link-page.tsx')).GitLinkPage,
)
const RStudioLinkPage = pageLater(
  async () => (await import('./git-link/rstudio-link-page.tsx')).RStudioLinkPage,
)
const FileLinkPage = pageLater(
  async () => (await import('./file-link/file-link-page.tsx')).FileLinkPage,
)

const SshPage = pageLater(async () => (await import('./ssh/ssh-page.tsx')).SshPage)
const ClientPage = pageLater(async () => (await import('./ssh/client-page.tsx')).ClientPage)

// Only administrators load the charts.
const AdminPage = pageLater(async () => (await import('./admin/admin-page.tsx')).AdminPage)
const AdminNoticesPage = pageLater(
  async () => (await import('./admin/notices-page.tsx')).AdminNoticesPage,
)
const AdminPublicationsPage = pageLater(
  async () => (await import('./publications/publications-page.tsx')).AdminPublicationsPage,
)
const UsagePage = pageLater(async () => (await import('./usage/usage-page.tsx')).UsagePage)
const UsersPage = pageLater(async () => (await import('./users/users-page.tsx')).UsersPage)
const UserPage = pageLater(async () => (await import('./users/user-page.tsx')).UserPage)
const AuditPage = pageLater(async () => (await import('./audit/audit-page.tsx')).AuditPage)
const AdminHistoryPage = pageLater(
  async () => (await import('./history/history-page.tsx')).AdminHistoryPage,
)
const HistoryPage = pageLater(async () => (await import('./history/history-page.tsx')).HistoryPage)

export function App(): ReactNode {
  return (
    <Switch>
      <Route path="/sign-in" component={SignInPage} />
      <Route>
        <Shell>
          <Suspense fallback={<Skeleton height={240} radius="md" aria-hidden />}>
            <Switch>
              <Route path="/publications" component={PublicationsPage} />
              <Route path="/publications/:id">
                {({ id }) => <PublicationPage key={id} id={id} />}
              </Route>
              <Route path="/terms" component={TermsPage} />
              <Route path="/">
                <HomePage section="sessions" />
              </Route>
              <Route path="/jobs">
                <HomePage section="jobs" />
              </Route>
              <Route path="/schedules">
                <HomePage section="schedules" />
              </Route>
              <Route path="/files" component={FilesPage} />
              <Route path="/files/view" component={ViewPage} />
              <Route path="/files/versions" component={VersionsPage} />
              <Route path="/tokens" component={TokensPage} />
              <Route path="/admin" component={AdminPage} />
              <Route path="/admin/history" component={AdminHistoryPage} />
              <Route path="/admin/usage" component={UsagePage} />
              <Route path="/admin/notices" component={AdminNoticesPage} />
              <Route path="/admin/publications" component={AdminPublicationsPage} />
              <Route path="/admin/users" component={UsersPage} />
              <Route path="/admin/user" component={UserPage} />
              <Route path="/admin/audit" component={AuditPage} />
              <Route path="/history" component={HistoryPage} />
              <Route path="/cluster" component={ClusterPage} />
              <Route path="/settings" component={SettingsPage} />
              {/* JupyterHub's addresses, which the generators of such links write. */}
              <Route path="/hub/user-redirect/git-pull" component={GitLinkPage} />
              <Route path="/user-redirect/git-pull" component={GitLinkPage} />
              <Route path="/hub/user-redirect/rstudio" component={RStudioLinkPage} />
              <Route path="/user-redirect/rstudio" component={RStudioLinkPage} />
              <Route path="/hub/user-redirect/*" component={FileLinkPage} />
              <Route path="/user-redirect/*" component={FileLinkPage} />
              <Route path="/client" component={ClientPage} />
              <Route path="/sessions/:id/ssh">{({ id }) => <SshPage id={id} />}</Route>
              <Route path="/sessions/:id">{({ id }) => <StartPage key={id} id={id} />}</Route>
              <Route path="/jobs/:id">{({ id }) => <JobPage key={id} id={id} />}</Route>
              <Route path="/sweeps/:id">{({ id }) => <SweepPage key={id} id={id} />}</Route>
              <Route path="/schedules/:id/result">{({ id }) => <LatestResultPage id={id} />}</Route>
              <Route component={NotFoundPage} />
            </Switch>
          </Suspense>
        </Shell>
      </Route>
    </Switch>
  )
}

function NotFoundPage(): ReactNode {
  const heading = usePageHeading('Page not found')
  return (
    <Stack align="flex-start" gap="md" maw={560}>
      <PageTitle ref={heading}>Page not found</PageTitle>
      <Text>The link may be old or incomplete. Your sessions are on the home page:</Text>
      <Button component={Link} href="/">
        Go to my sessions
      </Button>
    </Stack>
  )
}
