/** The result of a request for permission to show notifications. */
export type NotificationPermissionResult = 'granted' | 'denied' | 'dismissed' | 'unavailable'

export async function requestNotifications(page: Window): Promise<NotificationPermissionResult> {
  // On plain HTTP the class exists, but browsers refuse without asking.
  if (!('Notification' in page) || !page.isSecureContext) return 'unavailable'
  const answer = await Notification.requestPermission()
  return answer === 'default' ? 'dismissed' : answer
}

export interface News {
  readonly title: string
  readonly body: string
  readonly url: string
}

/** Shows a notification. A later one with the same tag replaces it, also from another tab. */
export function notifyByBrowser({ title, body, tag, url }: News & { tag: string }): void {
  if (!('Notification' in window) || Notification.permission !== 'granted') return
  try {
    const notification = new Notification(title, { body, tag, icon: '/favicon.svg' })
    notification.onclick = () => {
      window.focus()
      window.location.assign(url)
    }
  } catch {
    // Chromium on Android shows notifications only from service workers.
  }
}
