import { Skeleton } from '@mantine/core'
import { useDisclosure } from '@mantine/hooks'
import { type ReactNode, useEffect, useState } from 'react'
import { useLocation, Link, Redirect } from 'wouter'
import { useMe } from '../api/queries.ts'
import type { Me } from '../api/session-view.ts'
import { CredentialWarning } from '../credentials/credentials-section.tsx'
import { ShortcutsDialog } from '../keyboard/shortcuts-dialog.tsx'
import { useShortcuts } from '../keyboard/use-shortcuts.ts'
import { useServerEvents } from '../live/use-server-events.ts'
import { Notices } from '../notices/notices.tsx'
import { AccessEndWarning } from '../schedules/access-end-warning.tsx'
import { SiteLogo } from '../site/site-logo.tsx'
import { TermsGate } from '../site/terms.tsx'
import { useSite } from '../site/use-site.ts'
import { TinyButton } from './buttons.tsx'
import { ErrorBoundary } from './error-boundary.tsx'
import styles from './shell.module.css'
import { Hint } from './texts.ts'
import { UserMenu } from './user-menu.tsx'

/** The frame around all pages for signed-in users, which receives the server's events. */
export function Shell({ children }: { children: ReactNode }): ReactNode {
  const me = useMe().data
  return me?.onlyReads ? (
    <ReaderShell me={me}>{children}</ReaderShell>
  ) : (
    <FullShell>{children}</FullShell>
  )
}

/** For users who can only open publications. */
function ReaderShell({ me, children }: { me: Me; children: ReactNode }): ReactNode {
  const [path] = useLocation()
  if (!/^\/(?:publications|terms)(?:\/|$)/.test(path))
    return <Redirect to="/publications" replace />
  return (
    <>
      <Header me={me} />
      <Main>{children}</Main>
    </>
  )
}

function FullShell({ children }: { children: ReactNode }): ReactNode {
  const me = useMe()
  const { lost, retry } = useServerEvents()
  const [helping, help] = useDisclosure(false)
  useShortcuts({ '?': help.open })
  return (
    <>
      <a href="#main" className={styles['skip']}>
        Skip to content
      </a>
      <Header me={me.data} onShortcuts={help.open} />
      <ConnectionBanner lost={lost} onRetry={retry} />
      <Notices />
      {me.data?.hasCredentials && <CredentialWarning />}
      {me.data?.accessEndsAt != null && (
        <AccessEndWarning endsAt={me.data.accessEndsAt} isDoubted={me.data.mustSignInAgain} />
      )}
      <Main>{children}</Main>
      <ShortcutsDialog opened={helping} onClose={help.close} />
    </>
  )
}

function Main({ children }: { children: ReactNode }): ReactNode {
  const [path] = useLocation()
  return (
    <ErrorBoundary key={path}>
      <main id="main" tabIndex={-1} className={styles['main']}>
        <TermsGate>{children}</TermsGate>
      </main>
    </ErrorBoundary>
  )
}

const BACK_SHOWN_MS = 4000

/** Says that the server cannot be reached, and then briefly that it can be reached again. */
function ConnectionBanner({ lost, onRetry }: { lost: boolean; onRetry: () => void }): ReactNode {
  const [wasLost, setWasLost] = useState(false)
  if (lost && !wasLost) setWasLost(true)
  const back = wasLost && !lost
  useEffect(() => {
    if (!back) return undefined
    const timer = setTimeout(() => setWasLost(false), BACK_SHOWN_MS)
    return () => clearTimeout(timer)
  }, [back])
  return (
    <div className={styles['banner']} data-lost={lost}>
      <span role="status">
        {lost && 'The server cannot be reached. Reconnecting… Open sessions may still work.'}
        {back && 'Connected again. Everything is up to date.'}
      </span>
      {lost && <TinyButton onClick={onRetry}>Retry now</TinyButton>}
    </div>
  )
}

/** The header of all pages for signed-in users; `me` is undefined until known. */
function Header({ me, onShortcuts }: { me: Me | undefined; onShortcuts?: () => void }): ReactNode {
  const { name, isKnown } = useSite()
  return (
    <header className={styles['header']}>
      <div className={styles['headerInner']}>
        <Link href="/" className={styles['brand']} aria-label={`${name}: home`}>
          <SiteLogo height={26} />
          <span>{isKnown && name}</span>
        </Link>
        {me === undefined ? (
          <Skeleton height={16} width={90} aria-hidden />
        ) : (
          <Hint className={styles['host']} title={`Server ${me.host}`}>
            {me.host}
          </Hint>
        )}
        {me !== undefined && <UserMenu me={me} onShortcuts={onShortcuts} />}
      </div>
    </header>
  )
}
