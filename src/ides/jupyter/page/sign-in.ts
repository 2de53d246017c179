// Holds the page's requests back while its user is signed out. JupyterLab would take the refusals for missing files and
// dead kernels.

// From page-api.js.
declare const SIGN_IN: { readonly label: string; readonly message: string }
declare function isSignedOut(): Promise<boolean>

const POLL_INTERVAL_MS = 1000
/** With this status, the node refuses a request that Jupyter has not seen. */
const REFUSED = 424

interface Connection {
  readonly connectionStatus: string
  reconnect(): Promise<void>
}

/** The parts of JupyterLab's application that have connections. */
interface ConnectedApp {
  readonly serviceManager: { readonly serverSettings: { fetch: typeof fetch } }
  readonly shell: {
    widgets(area: 'main'): Iterable<{
      readonly sessionContext?: { readonly session?: { readonly kernel?: Connection } }
      /** A terminal has a session. */
      readonly content?: { readonly session?: Partial<Connection> }
    }>
  }
}

/** Makes refused requests wait for a new sign-in. Returns a function that asks for one, and resolves when it is there. */
export function holdWhileSignedOut(app: ConnectedApp): () => Promise<void> {
  let waiting: Promise<void> | undefined
  const untilSignedIn = () =>
    (waiting ??= askForSignIn().then(() => {
      waiting = undefined
      reconnect(app)
    }))
  const settings = app.serviceManager.serverSettings
  const send = settings.fetch.bind(window)
  settings.fetch = async (request, init) => {
    for (;;) {
      await waiting
      const response = await send(request instanceof Request ? request.clone() : request, init)
      if (response.status !== REFUSED) return response
      if (!(await response.clone().text()).includes('"NOT_SIGNED_IN"')) return response
      await untilSignedIn()
    }
  }
  return untilSignedIn
}

/** Shows a bar and no dialog, so that users can still edit and copy their work. */
async function askForSignIn(): Promise<void> {
  const link = Object.assign(document.createElement('a'), {
    href: '/',
    target: '_blank',
    textContent: SIGN_IN.label,
  })
  link.style.cssText = 'color: inherit; font-weight: bold; text-decoration: underline'
  const bar = Object.assign(document.createElement('div'), { role: 'alert' })
  bar.style.cssText = `position: fixed; z-index: 100000; top: 32px; left: 50%; translate: -50%; padding: 12px 16px;
    border-radius: 6px; background: #1c4f9c; color: white; font: 14px/1.4 system-ui, sans-serif; box-shadow: 0 2px 12px #0005`
  bar.append(`${SIGN_IN.message} `, link)
  document.body.append(bar)
  do await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS))
  while (await isSignedOut().catch(() => true))
  bar.remove()
}

/** JupyterLab gives up on a WebSocket after two minutes. */
function reconnect({ shell }: ConnectedApp): void {
  for (const { sessionContext, content } of shell.widgets('main')) {
    const connection = sessionContext?.session?.kernel ?? content?.session
    if (connection?.connectionStatus !== 'connected') connection?.reconnect?.().catch(() => {})
  }
}
