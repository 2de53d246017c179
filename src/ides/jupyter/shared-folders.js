// The part of jupyter-extension.js about folders that other accounts can change. It says who else has a notebook open, and asks
// whether the user trusts a folder. atelier_jupyter/colleagues.py is its other half.

const COLLEAGUES_MS = 15_000

function sharedFoldersPlugin({ Notification }) {
  const asked = new Set()
  let request

  const askForTrust = (folder) => {
    if (asked.has(folder)) return
    asked.add(folder)
    const callback = async () => {
      const { ok } = await request({ folder }, { method: 'POST' })
      const text = ok
        ? 'You trust this folder. Restart the kernel to load its environment and startup files.'
        : 'Cannot write ~/.config/atelier/trusted-folders. Is your home full?'
      Notification.emit(text, ok ? 'success' : 'error', { autoClose: false })
    }
    // JupyterLab cuts a notification off after 140 characters.
    const text = `Other accounts can change ${folder.replace(/.+(.{50})$/, '…$1')}, so its environment and startup files are not loaded.`
    const actions = [{ label: 'Trust folder', caption: folder, callback }]
    Notification.warning(text, { autoClose: false, actions })
  }

  const follow = (panel, context) => {
    let told
    const look = async (open = !panel.isDisposed) => {
      const response = await request({ path: context.path, open }, { keepalive: !open })
      const { others, untrusted } = await response.json()
      if (!others || panel.isDisposed) clearInterval(timer)
      untrusted.forEach(askForTrust)
      const names = panel.isDisposed ? '' : (others ?? []).join(', ')
      if (names === told?.names) return
      if (told?.id) Notification.dismiss(told.id)
      const text = `${context.path.split('/').at(-1)} is also open in a session of ${names}. Jupyter asks before you overwrite each other's changes.`
      told = { names, id: names && Notification.warning(text, { autoClose: false }) }
    }
    const attempt = (open) => void look(open).catch(() => undefined)
    const timer = setInterval(attempt, COLLEAGUES_MS)
    attempt()
    // A kernel that has started has noted what it left out.
    context.sessionContext.connectionStatusChanged.connect(() => attempt())
    window.addEventListener('pagehide', () => attempt(false))
    panel.disposed.connect(() => attempt())
  }

  return {
    id: 'atelier:shared-folders',
    autoStart: true,
    activate({ docRegistry, serviceManager, restored }) {
      const { baseUrl, init } = serviceManager.serverSettings
      request = (query, more) =>
        fetch(`${baseUrl}api/atelier/shared?${new URLSearchParams(query).toString()}`, {
          ...init,
          ...more,
        })
      // JupyterLab shows no notifications that come earlier.
      const createNew = (...opened) => void restored.then(() => follow(...opened))
      docRegistry.addWidgetExtension('Notebook', { createNew })
    },
  }
}
