// Runs in the pages of JupyterLab 4 and Jupyter Notebook 7 as a prebuilt extension, with the scripts beside it. It is the
// other half of keeper.py, which explains the design.

/** A request that started before the laptop slept may never end, and saving waits for it. */
const TIMEOUT_MS = { runs: 15_000, other: 120_000 }
/** Browsers finish only requests of up to 64 KiB after a page has closed. */
const KEEPALIVE_BYTES = 60_000

function newName() {
  return Math.random().toString(36).slice(2)
}

function pause(ms) {
  return new Promise((resolve) => setTimeout(resolve, ms))
}

/** Asks the server. Returns undefined if it does not know the run or version, or does not keep output at all. */
async function requestFrom({ baseUrl, init }, what, query, content) {
  const url = `${baseUrl}api/atelier/${what}?${new URLSearchParams(query).toString()}`
  const body = content && new TextEncoder().encode(JSON.stringify(content))
  const response = await fetch(url, {
    ...init,
    ...(body && { method: 'POST', body }),
    keepalive: content?.isLeaving ? body.length < KEEPALIVE_BYTES : query.reason === 'leave',
    signal: AbortSignal.timeout(TIMEOUT_MS[what] ?? TIMEOUT_MS.other),
  })
  if (response.status === 404) return undefined
  const answer = await response.json()
  if (!response.ok) throw new Error(answer.message ?? `${url} answered ${response.status}.`)
  return answer
}

function activate({ commands, docRegistry, serviceManager, shell }) {
  const notebooks = new WeakMap()
  const request = (...parts) => requestFrom(serviceManager.serverSettings, ...parts)
  const open = (path) => void commands.execute('docmanager:open', { path })
  const notify = (message) => {
    const notice = { message, type: 'warning', options: { autoClose: false } }
    void commands.execute('apputils:notify', notice)
  }
  docRegistry.addWidgetExtension('Notebook', {
    createNew(panel, context) {
      if (!notebooks.has(context)) {
        const askUser = async (...question) => {
          const choice = await askAboutVersion(shared, ...question)
          // If the dialog came before the notebook had the focus, "Save" would stay disabled.
          if (shell.currentWidget === null) panel.activate()
          return choice
        }
        const runs = new NotebookRuns({ context, request, notify, open, askUser })
        notebooks.set(context, runs)
        void context.ready.then(() => {
          const isFileOfServer = context.path === context.localPath && context.contentsModel.hash
          // With other internals, the server could not tell which runs were saved. It then records none.
          const fits = context._createSaveOptions && context._updateContentsModel
          if (isFileOfServer && fits && !context.model.collaborative) runs.start()
        })
      }
      const { panels } = notebooks.get(context)
      panels.add(panel)
      panel.disposed.connect(() => panels.delete(panel))
    },
  })
}

/** The modules that JupyterLab shares with its extensions. */
let shared = {}

window._JUPYTERLAB ??= {}
window._JUPYTERLAB['atelier-output'] = {
  init: async (scope) => void (shared = scope),
  get: async () => () => ({
    __esModule: true,
    default: [{ id: 'atelier-output:plugin', autoStart: true, activate }],
  }),
}
