import { useDocumentVisibility } from '@mantine/hooks'
import { useCallback, useEffect, useState } from 'react'
import type { NoticeJson } from '../../api/admin/notice-json.ts'
import type { SweepJson } from '../../api/jobs/sweep-json.ts'
import type { IdeStatus } from '../../ides/ide.ts'
import { isFinalJob } from '../../jobs/workbench-job.ts'
import type { JobView } from '../api/job-view.ts'
import { useServices } from '../api/services.tsx'
import type { Items, SessionUsage, SessionView } from '../api/session-view.ts'
import { labelOf } from '../ides/ide-title.ts'
import { type News, notifyByBrowser } from './browser-notifications.ts'
import { doublingPause } from './reconnecting-source.ts'
import { detectJobNews } from './job-news.ts'
import { notifyJobNews } from './notify-job-news.tsx'
import { canShare, SharedSource, tabsNamed } from './shared-source.ts'
import { watchSweepEnds } from './sweep-news.ts'

const LOST_AFTER_MS = 3000
// Tabs that cannot share a connection close theirs when they are hidden.
const HIDDEN_AFTER_MS = 3000
// A new kind of event needs a new name, because tabs from before an upgrade would not forward it.
const TABS_NAME = 'atelier-events-1'

/** Updates the caches from the server's events. `lost` is true after three seconds without a connection. */
export function useServerEvents(): { readonly lost: boolean; readonly retry: () => void } {
  const { api, cache, clock, jobs, settings } = useServices()
  const [lost, setLost] = useState(false)
  const [attempt, setAttempt] = useState(0)
  const listening = useListening()
  const retry = useCallback(() => setAttempt((n) => n + 1), [])

  useEffect(() => {
    if (!listening) return undefined
    const reported = new Map<string, JobView>()
    const sweepJobEnded = watchSweepEnds(
      (id) => api.request<SweepJson>('GET', `/sweeps/${id}`),
      (id, news) => notifyJobNews(id, news, settings.current().notify),
    )
    let timer: ReturnType<typeof setTimeout> | undefined
    const waiting = (): void => {
      timer ??= setTimeout(() => setLost(true), LOST_AFTER_MS)
    }
    const source = new SharedSource({
      tabs: canShare() ? tabsNamed(TABS_NAME) : undefined,
      open: () => new EventSource('/api/v1/events'),
      pause: (n) => doublingPause(n, Math.random()),
      onTurn: waiting,
      onOpen: () => {
        // The connection moves at each change of tabs. Hidden tabs read again only if they have waited for it.
        if (document.hidden && timer === undefined) return
        clearTimeout(timer)
        timer = undefined
        setLost(false)
        void cache.refresh()
        void jobs.refresh()
      },
      onLost: () => {
        waiting()
        // EventSource hides the status; this request finds out whether the user is still signed in.
        api.request('GET', '/me').catch(() => undefined)
      },
      events: {
        session: (data) => {
          const session = data as SessionView
          const news = detectNews(cache.latest(session.id), session)
          void cache.apply(session)
          if (news !== null && settings.current().notify && document.hidden) {
            notifyByBrowser({ ...news, tag: session.id })
          }
        },
        job: (data) => {
          const job = data as JobView
          const news = detectJobNews(
            reported.get(job.id) ?? unfinished(jobs.latest(job.id)),
            job,
            clock.now(),
          )
          reported.set(job.id, job)
          void jobs.apply(job)
          if (news === null) return
          if (job.sweep === undefined) notifyJobNews(job.id, news, settings.current().notify)
          else sweepJobEnded(job.sweep.id)
        },
        removed: (data) => void cache.remove((data as { id: string }).id),
        usage: (data) => cache.usage((data as Items<SessionUsage>).items),
        notices: (data) => cache.notices((data as Items<NoticeJson>).items),
        ides: (data) => cache.ides((data as Items<IdeStatus>).items),
      },
    })
    const takeOver = (): void => {
      if (!document.hidden) source.takeOver()
    }
    source.start()
    takeOver()
    document.addEventListener('visibilitychange', takeOver)
    return () => {
      document.removeEventListener('visibilitychange', takeOver)
      clearTimeout(timer)
      source.stop()
    }
  }, [api, cache, clock, jobs, settings, listening, attempt])

  return { lost: lost && listening, retry }
}

// The cached list may already contain the end of the job, but the user was not notified yet.
function unfinished(job: JobView | undefined): JobView | undefined {
  return job === undefined || isFinalJob(job.state) ? undefined : job
}

function useListening(): boolean {
  const visible = useDocumentVisibility() === 'visible' || canShare()
  const [listening, setListening] = useState(true)
  if (visible && !listening) setListening(true)
  useEffect(() => {
    if (visible) return undefined
    const timer = setTimeout(() => setListening(false), HIDDEN_AFTER_MS)
    return () => clearTimeout(timer)
  }, [visible])
  return listening
}

/** Compares two versions of a session and returns the notification to show: ready, failed, lost or back; null if none. */
export function detectNews(before: SessionView | undefined, now: SessionView): News | null {
  if (before === undefined || before.state === now.state) return null
  const label = labelOf(now)
  if (now.state === 'Active' && before.state === 'Starting') {
    return { title: `${label} is ready`, body: 'Open it from here.', url: now.url }
  }
  if (before.state === 'Lost' && (now.state === 'Active' || now.state === 'Idle')) {
    return { title: `${label} is back`, body: 'The server responds again.', url: now.url }
  }
  if (now.state === 'Lost') {
    const body = `Server ${now.node} is lost. You can start the session again elsewhere.`
    return { title: `${label} is lost`, body, url: `/sessions/${now.id}` }
  }
  if (now.state === 'Failed') {
    const body = now.reason ?? 'The session page shows the last lines of the log.'
    return { title: `${label} failed`, body, url: `/sessions/${now.id}` }
  }
  return null
}
