import { type ReactNode, Suspense } from 'react'
import { Button, Skeleton, Stack, Text } from '@mantine/core'
import { Link, Route, Switch } from 'wouter'
import { ClusterPage } from './nodes/cluster-page.tsx'
import { HomePage } from './home/home-page.tsx'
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
const FilesPage = pageLater(async () => (await import('./files/page/files-page.tsx')).FilesPage)
const ViewPage = pageLater(async () => (await import('./files/view/view-page.tsx')).ViewPage)

const GitLinkPage = pageLater(
  async () => (await import('./git-link/git-link-page.tsx')).GitLinkPage,
)

const SshPage = pageLater(async () => (await import('./ssh/ssh-page.tsx')).SshPage)
const ClientPage = pageLater(async () => (await import('./ssh/client-page.tsx')).ClientPage)

// Only administrators load the charts.
const AdminPage = pageLater(async () => (await import('./admin/admin-page.tsx')).AdminPage)
const AdminNoticesPage = pageLater(
  async () => (await import('./admin/notices-page.tsx')).AdminNoticesPage,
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
      <Route path="/sign-in">
        <SignInPage />
      </Route>
      <Route>
        <Shell>
          <Switch>
            <Route path="/">
              <HomePage section="sessions" />
            </Route>
            <Route path="/jobs">
              <HomePage section="jobs" />
            </Route>
            <Route path="/schedules">
              <HomePage section="schedules" />
            </Route>
            <Route path="/files">
              <Later page={<FilesPage />} />
            </Route>
            <Route path="/files/view">
              <Later page={<ViewPage />} />
            </Route>
            <Route path="/tokens">
              <TokensPage />
            </Route>
            <Route path="/admin">
              <Later page={<AdminPage />} />
            </Route>
            <Route path="/admin/history">
              <Later page={<AdminHistoryPage />} />
            </Route>
            <Route path="/admin/usage">
              <Later page={<UsagePage />} />
            </Route>
            <Route path="/admin/notices">
              <Later page={<AdminNoticesPage />} />
            </Route>
            <Route path="/admin/users">
              <Later page={<UsersPage />} />
            </Route>
            <Route path="/admin/user">
              <Later page={<UserPage />} />
            </Route>
            <Route path="/admin/audit">
              <Later page={<AuditPage />} />
            </Route>
            <Route path="/history">
              <Later page={<HistoryPage />} />
            </Route>
            <Route path="/cluster">
              <ClusterPage />
            </Route>
            <Route path="/terms">
              <TermsPage />
            </Route>
            <Route path="/settings">
              <SettingsPage />
            </Route>
            {/* JupyterHub's address, which the generators of such links write. */}
            <Route path="/hub/user-redirect/git-pull">
              <Later page={<GitLinkPage />} />
            </Route>
            <Route path="/client">
              <Later page={<ClientPage />} />
            </Route>
            <Route path="/sessions/:id/ssh">
              {({ id }) => <Later page={<SshPage id={id} />} />}
            </Route>
            <Route path="/sessions/:id">{({ id }) => <StartPage key={id} id={id} />}</Route>
            <Route path="/jobs/:id">
              {({ id }) => (
                <Suspense fallback={<Skeleton height={320} radius="md" />}>
                  <JobPage key={id} id={id} />
                </Suspense>
              )}
            </Route>
            <Route>
              <NotFoundPage />
            </Route>
          </Switch>
        </Shell>
      </Route>
    </Switch>
  )
}

function Later({ page }: { page: ReactNode }): ReactNode {
  return <Suspense fallback={<Skeleton height={240} radius="md" aria-hidden />}>{page}</Suspense>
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
