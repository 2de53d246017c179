import { escapeHtml } from '../../system/formats/escape-html.ts'
import { statusPage } from '../proxy/status-page.ts'

/** Answers with a `WakeState` once the app is awake, or after some seconds. */
export const WAKE_PATH = '/.atelier/wake'

export interface WakeState {
  /** True if the page should load its address again, which then shows the app or says why it cannot. */
  readonly isOver: boolean
  readonly message: string
  /** How long the page waits before it asks again, in ms. */
  readonly pauseMs: number
}

/** Runs in the page, so it must use nothing from this module. */
async function waitForApp(path: string): Promise<void> {
  const page = globalThis as unknown as {
    location: { reload(): void }
    document: { querySelector(selector: string): { textContent: string } }
  }
  for (;;) {
    const state = (await fetch(path, { method: 'POST' })
      .then((response) => (response.status >= 500 ? undefined : response.json()))
      .catch(() => undefined)) as Partial<WakeState> | undefined
    if (state !== undefined && state.isOver !== false) return page.location.reload()
    page.document.querySelector('[role=status]').textContent =
      state?.message ?? 'The server does not respond. This page keeps trying.'
    await new Promise((resolve) => setTimeout(resolve, state?.pauseMs ?? 2000))
  }
}

/** Returns the page that a visitor sees while an app starts. */
export function wakingPage(name: string, message: string): string {
  return statusPage(`Starting ${name}`, {
    head: '\n<noscript><meta http-equiv="refresh" content="3"></noscript>',
    body: `<p role="status">${escapeHtml(message)}</p>
  <progress aria-label="Starting" style="width: 100%"></progress>
  <script>(${waitForApp.toString()})('${WAKE_PATH}')</script>`,
  })
}
