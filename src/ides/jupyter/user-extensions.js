// The part of jupyter-extension.js about the user's own extensions and settings. It says what the server has ignored, asks for a
// reload after an installation, and offers a way in if an extension keeps the page from loading.

/** How long the page may load before it offers to leave out the user's extensions, in ms. */
const LOADING_MS = 15_000
/** The key under which browsers store the messages that the user does not want to see again. */
const HIDDEN = 'atelier-jupyter-hidden'
/** Cells that may install packages. */
const INSTALLS = /\b(?:pip|conda|mamba|uv|pixi)\b.*\b(?:install|add|sync)\b/

const pageConfig = JSON.parse(document.getElementById('jupyter-config-data').textContent)
/** What atelier_jupyter/pages.py says about this page. */
const {
  ignored = [],
  brokenEnvironments = [],
  extensions = [],
  isOff = false,
} = JSON.parse(pageConfig.atelier ?? '{}')

// Without JupyterLab's own means, because a broken extension may keep all plugins from starting.
const wayIn = document.createElement('div')
const wayInTimer = extensions.length > 0 && setTimeout(offerWayIn, LOADING_MS)

function offerWayIn() {
  const link = document.createElement('a')
  link.href = withExtensions('off')
  link.textContent = 'Load without my extensions'
  link.style.cssText = 'color: #0d47a1; text-decoration: underline'
  wayIn.role = 'alert'
  wayIn.style.cssText = `position: fixed; inset: 0 0 auto; z-index: 100000; padding: 12px;
    background: #fff3cd; color: #000; font: 14px sans-serif; text-align: center`
  wayIn.append('Jupyter takes long to load. One of your extensions may be the reason. ', link)
  document.body.append(wayIn)
}

function withExtensions(state) {
  const url = new URL(location.href)
  url.searchParams.set('user-extensions', state)
  return url.href
}

/** Shows the notifications about the user's extensions and settings. */
function userExtensionsPlugin(apputils, { NotebookActions }, widgets) {
  return {
    id: 'atelier:user-extensions',
    autoStart: true,
    activate(app) {
      void app.restored.then(() => {
        clearTimeout(wayInTimer)
        wayIn.remove()
        showIgnored(apputils, widgets)
        showMessages(apputils, widgets, {
          summary: 'Some of your Python environments do not work here.',
          title: 'Python environments',
          messages: brokenEnvironments,
        })
        if (!isOff) return
        const actions = [
          { label: 'Load them', callback: () => location.assign(withExtensions('on')) },
        ]
        apputils.Notification.warning('This session runs without your extensions.', {
          autoClose: false,
          actions,
        })
      })
      const known = new Set(extensions)
      NotebookActions.executed.connect((_sender, { cell }) => {
        if (!pageConfig.atelier || !INSTALLS.test(cell.model.sharedModel.getSource())) return
        void offerReload(app, apputils, known)
      })
    },
  }
}

function showIgnored(apputils, widgets) {
  const failed = extensions
    .filter((name) => !(name in window._JUPYTERLAB))
    .map((name) => `Ignored the extension ${name}: It fails in this version of Jupyter.`)
  showMessages(apputils, widgets, {
    summary: 'Jupyter runs without some of your settings or extensions.',
    title: 'Ignored settings and extensions',
    messages: [...ignored, ...failed],
  })
}

/** Shows the messages in a dialog on request, because JupyterLab cuts long notifications. */
function showMessages({ Dialog, Notification }, { Widget }, { summary, title, messages }) {
  const hidden = () => JSON.parse(window.localStorage.getItem(HIDDEN) ?? '[]')
  if (messages.every((message) => hidden().includes(message))) return
  const showDetails = async () => {
    const body = new Widget()
    body.node.style.maxWidth = '44em'
    for (const message of [...messages, 'Your files are unchanged.']) {
      const line = body.node.appendChild(document.createElement('p'))
      line.textContent = message
      line.style.marginBottom = '0.7em'
    }
    const buttons = [
      Dialog.cancelButton({ label: 'Do not show again', actions: ['hide'] }),
      Dialog.okButton(),
    ]
    const { button } = await new Dialog({ title, body, buttons }).launch()
    if (button.actions.includes('hide'))
      window.localStorage.setItem(HIDDEN, JSON.stringify([...new Set([...hidden(), ...messages])]))
  }
  Notification.warning(summary, {
    autoClose: false,
    actions: [{ label: 'Details', callback: () => void showDetails() }],
  })
}

/** Asks for a reload if there are extensions that are not `known`. Until then their plots would be blank without an error. */
async function offerReload({ commands }, { Notification }, known) {
  const response = await fetch(`${pageConfig.baseUrl}api/atelier/extensions`)
  const added = response.ok ? (await response.json()).filter((name) => !known.has(name)) : []
  if (added.length === 0) return
  for (const name of added) known.add(name)
  const reload = async () => {
    await commands.execute('docmanager:save-all')
    location.reload()
  }
  Notification.info(`Reload the page to use ${added.join(', ')}.`, {
    autoClose: false,
    actions: [{ label: 'Save and reload', callback: () => void reload() }],
  })
}
