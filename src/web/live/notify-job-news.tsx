import { Anchor } from '@mantine/core'
import { notifications } from '@mantine/notifications'
import { Link } from 'wouter'
import type { JobNews } from './job-news.ts'
import { notifyByBrowser } from './browser-notifications.ts'

/** Shows a notification in the page, unless the job's own page is open, and in the browser if the tab is hidden. */
export function notifyJobNews(id: string, news: JobNews, notify: boolean): void {
  const { title, body, url, isGood } = news
  if (document.hidden && notify) notifyByBrowser({ title, body, tag: id, url })
  if (!document.hidden && window.location.pathname === url) return
  notifications.show({
    id: `job-${id}`,
    title,
    message: (
      <>
        {body}{' '}
        <Anchor component={Link} href={url} size="sm">
          {url.startsWith('/sweeps/') ? 'Show sweep' : 'Show job'}
        </Anchor>
      </>
    ),
    color: isGood ? 'green.9' : 'red.9',
    className: 'job-news',
    autoClose: isGood ? 10_000 : 30_000,
  })
}
