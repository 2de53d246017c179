// Shows the session's memory in JupyterLab and Notebook, and says when the system has killed a program for lack of it.
import type { App, AppUtils, Widgets } from './jupyterlab.ts'

interface LargerProfile {
  readonly name: string
  readonly label: string
  readonly question: string
}

// From page-api.js.
declare const SESSION: string
declare const MEMORY_LOOK_MS: number
declare const MORE_MEMORY: string
declare function ask(method: 'GET', path: string): Promise<object>
declare function memoryUse(session: object): string
declare function untoldKill(session: object): string | undefined
declare function largerProfile(session: object): Promise<LargerProfile | undefined>

interface MemoryDeps extends AppUtils, Widgets {
  readonly app: App
  /** Stops the session, and starts it with this profile. */
  readonly restart: (profile: string) => Promise<void>
}

const STYLE = `margin-left: auto; padding: 0 12px; align-self: center; white-space: nowrap;
  font-size: var(--jp-ui-font-size1); color: var(--jp-ui-font-color1)`

export function watchMemory({ app, restart, Dialog, Notification, Widget }: MemoryDeps): void {
  // Notebook has no status bar.
  const gauge = Object.assign(new Widget(), { id: 'atelier-memory' })
  gauge.node.style.cssText = STYLE
  app.shell.add(gauge, 'top', { rank: 10_000 })

  const offer = async ({ name, label, question }: LargerProfile) => {
    const buttons = [Dialog.cancelButton(), Dialog.warnButton({ label })]
    const dialog = new Dialog({ title: 'More memory', body: question, buttons, defaultButton: 0 })
    if ((await dialog.launch()).button.accept) await restart(name)
  }

  const look = async () => {
    // Each notebook of Notebook has a tab, and the message belongs in the one that the user sees.
    if (document.hidden) return
    const session = await ask('GET', `/sessions/${SESSION}`)
    gauge.node.textContent = memoryUse(session)
    const message = untoldKill(session)
    if (message === undefined) return
    const larger = await largerProfile(session)
    const actions = larger ? [{ label: MORE_MEMORY, callback: () => void offer(larger) }] : []
    Notification.error(message, { autoClose: false, actions })
  }
  const attempt = () => void look().catch(() => (gauge.node.textContent = ''))
  attempt()
  setInterval(attempt, MEMORY_LOOK_MS)
}
