// After "Trust HTML", JupyterLab's viewer runs a file's scripts with the origin of its own page. This script takes that away.

/** JupyterLab's widget for a frame. */
interface Frame {
  sandbox: readonly string[]
  url: string
}

interface Context {
  readonly path: string
  readonly localPath: string
  readonly model: { readonly dirty: boolean }
}

interface ViewerApp {
  readonly docRegistry: {
    addWidgetExtension(
      name: string,
      extension: { createNew(viewer: { readonly content: Frame }, context: Context): void },
    ): void
  }
  readonly serviceManager: { readonly serverSettings: { readonly baseUrl: string } }
}

export const plugin = {
  id: 'atelier:html-viewer',
  autoStart: true,
  activate({ docRegistry, serviceManager }: ViewerApp): void {
    docRegistry.addWidgetExtension('HTML Viewer', {
      createNew: ({ content }, context) =>
        confine(content, context, serviceManager.serverSettings.baseUrl),
    })
  },
}

function confine(frame: Frame, context: Context, baseUrl: string): void {
  const runsScripts = (flags: readonly string[]) => flags.includes('allow-scripts')
  const withoutOrigin = (flags: readonly string[]) =>
    runsScripts(flags) ? flags.filter((flag) => flag !== 'allow-same-origin') : flags
  // A viewer may be trusted from its start.
  frame.sandbox = withoutOrigin(frame.sandbox)
  intercept(frame, 'sandbox', withoutOrigin)
  // Without an origin, only a page that comes from the server gets its pictures and scripts.
  intercept(frame, 'url', (url) => {
    const { path, localPath, model } = context
    if (!runsScripts(frame.sandbox) || model.dirty || path !== localPath) return url
    return `${baseUrl}files/${path.split('/').map(encodeURIComponent).join('/')}`
  })
}

/** Passes each new value of a property through `change`. */
function intercept<K extends keyof Frame>(
  frame: Frame,
  key: K,
  change: (value: Frame[K]) => Frame[K],
): void {
  const prototype = Object.getPrototypeOf(frame) as Frame
  Object.defineProperty(frame, key, {
    get: () => Reflect.get(prototype, key, frame),
    set(value: Frame[K]) {
      Reflect.set(prototype, key, change(value), frame)
    },
  })
}
