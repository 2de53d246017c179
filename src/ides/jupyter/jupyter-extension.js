// Runs in the pages of JupyterLab 4 and Jupyter Notebook 7 as a prebuilt extension. It leads back to Atelier, shows notices,
// warns before the session is stopped, and starts an ended session again, so that the open page can save its changes.
// It uses page-api.js, settings-check.js, user-extensions.js, shared-folders.js, file-changed.js and the scripts of page/.

/** The modules that JupyterLab shares with its extensions. */
let shared = {}

window._JUPYTERLAB ??= {}
window._JUPYTERLAB.atelier = {
  init: async (scope) => void (shared = scope),
  async get() {
    const [application, apputils, filebrowser, mainmenu, notebook, settings, widgets] =
      await Promise.all(
        [
          '@jupyterlab/application',
          '@jupyterlab/apputils',
          '@jupyterlab/filebrowser',
          '@jupyterlab/mainmenu',
          '@jupyterlab/notebook',
          '@jupyterlab/settingregistry',
          '@lumino/widgets',
        ].map(sharedModule),
      )
    checkSettingsFaster(settings.DefaultSchemaValidator?.prototype)
    guardFileChanged(apputils)
    const plugins = [
      routePlugin,
      layoutPlugin,
      htmlViewerScript.plugin,
      menuPlugin(mainmenu, filebrowser, apputils, widgets),
      watchPlugin(application, apputils, widgets),
      userExtensionsPlugin(apputils, notebook, widgets),
      sharedFoldersPlugin(apputils),
    ]
    return () => ({ __esModule: true, default: plugins })
  },
}

async function sharedModule(name) {
  const versions = Object.values(shared[name] ?? {})
  const version = versions.find(({ loaded }) => loaded) ?? versions.at(-1)
  return (await version.get())()
}

// JupyterLab's splash screen would fade out when the page is ready, and take all clicks meanwhile. Without a graphics card,
// smooth animations take as much processor time as the start of the page.
document.head.appendChild(document.createElement('style')).textContent = `
  #jupyterlab-splash.splash-fade { display: none }
  #jupyterlab-splash .orbit, .jp-SpinnerContent { animation-timing-function: steps(12) !important }`

/**
 * Opens the launcher, or the file of the address, as soon as the layout is restored. JupyterLab would first wait until it
 * has saved that layout again, which it puts off for about a second.
 */
const routePlugin = {
  id: 'atelier:route',
  autoStart: true,
  activate({ commands, restored }) {
    const execute = commands.execute.bind(commands)
    commands.execute = (id, args) => {
      const done = execute(id, args)
      // The copy of a workspace must be saved before the page moves to it.
      const canGoOn = id === 'apputils:load-statedb' && !/[?&]clone\b/.test(args?.search ?? '')
      return canGoOn ? Promise.race([done, restored.then(() => undefined)]) : done
    }
  },
}

/** Saves the layout after a rename. It would keep the old name of an open file, which would then not open again. */
const layoutPlugin = {
  id: 'atelier:layout',
  autoStart: true,
  activate({ serviceManager, shell }) {
    serviceManager.contents.fileChanged.connect((_, { type }) => {
      // The timeout waits until the file's tab has the new name. Notebook has no layout.
      if (type === 'rename') setTimeout(() => shell.layoutModified?.emit())
    })
  },
}

/** Adds the menu "Atelier". */
function menuPlugin(
  { IMainMenu },
  { IFileBrowserFactory },
  { Dialog, Notification },
  { Menu, Widget },
) {
  return {
    id: 'atelier:menu',
    autoStart: true,
    requires: [IMainMenu],
    optional: [IFileBrowserFactory],
    activate(app, mainMenu, browsers) {
      const { commands } = app
      versionsScript.addVersionsCommand(app, { Dialog, Notification, Widget })
      jobsScript.addJobCommands(app, { Dialog, Notification })
      publishScript.addPublishCommands(app, { Dialog, Notification }, browsers)
      commands.addCommand('atelier:home', {
        label: 'My Sessions',
        // Reuses the tab that it opened before.
        execute: () => void window.open('/', 'atelier-home'),
      })
      commands.addCommand('atelier:keep', {
        label: 'Keep This Session for 8 Hours',
        execute: () =>
          keep().then(
            (message) => Notification.success(message, { autoClose: 10_000 }),
            (error) => Notification.error(error.message, { autoClose: false }),
          ),
      })
      const menu = new Menu({ commands })
      menu.title.label = 'Atelier'
      for (const name of ['home', 'keep', 'job', 'schedule', 'publish', 'versions'])
        menu.addItem({ command: `atelier:${name}` })
      mainMenu.addMenu(menu, true, { rank: 2000 })
    },
  }
}

/** Watches the session, and takes the place of JupyterLab's message about a lost connection. */
function watchPlugin({ ConnectionLost, IConnectionLost }, { Dialog, Notification }, { Widget }) {
  let app
  let isAsking = false
  /** The end about which the user was asked. */
  let askedAbout = ''
  let warning
  /** When the run began to which this page's kernels belong. */
  let run
  let untilSignedIn

  const look = async () => {
    const session = await ask('GET', `/sessions/${SESSION}`).catch(({ code }) => {
      if (code === 'NOT_SIGNED_IN') void untilSignedIn()
    })
    if (session === undefined) return undefined
    run ??= session.startedAt
    if (hasEnded(session)) void offerStart(session)
    else if (session.willResume || (session.resumed && session.startedAt !== run))
      void awaitResume()
    else sayLoss(session)
    warn(session)
    return session
  }

  const warn = (session) => {
    const due = sessionWarning(session)
    const { message, detail } = due ?? {}
    const actions = Object.entries(actionsOf(due, look)).map(([label, act]) => ({
      label,
      callback: () =>
        void act().catch((error) => Notification.error(error.message, { autoClose: false })),
    }))
    const key = message && `${message} ${actions.length}`
    if (key === warning?.key) return
    for (const id of warning?.ids ?? []) Notification.dismiss(id)
    // JupyterLab cuts a notification off after 140 characters.
    const ids = detail ? [Notification.info(detail, { autoClose: false })] : []
    if (message) ids.push(Notification.warning(message, { autoClose: false, actions }))
    warning = { key, ids }
  }

  const sayLoss = (session) => {
    const loss = untoldLoss(session)
    if (loss) Notification.info(loss, { autoClose: false })
  }

  const awaitResume = async () => {
    if (isAsking) return
    isAsking = true
    // If the start fails, the next look offers another one.
    await untilReady().catch(() => undefined)
    isAsking = false
  }

  const showNotices = async () =>
    followNotices(await openNotices(), ({ text, severity }) => {
      const type = { info: 'info', warning: 'warning', critical: 'error' }[severity] ?? 'info'
      const id = Notification.emit(text, type, { autoClose: false })
      return () => Notification.dismiss(id)
    })

  const offerStart = async (session) => {
    if (isAsking || askedAbout === session.stateAt) return
    isAsking = true
    askedAbout = session.stateAt
    const larger = await largerProfile(session)
    // Dialogs open one after the other, and those that are open only say that kernels died.
    Dialog.flush()
    const dialog = new Dialog({
      title:
        session.state === 'Lost' ? 'The server of this session is lost' : 'This session has ended',
      body: `${session.reason ?? ''} Your changes are still on this page. Start the session again to save them. The new run has none of your variables.`.trim(),
      buttons: [
        Dialog.cancelButton({ label: 'Not now' }),
        ...(larger ? [Dialog.okButton({ label: larger.label })] : []),
        Dialog.okButton({ label: 'Start again' }),
      ],
    })
    // Another page may start it meanwhile.
    const timer = setInterval(async () => {
      const now = await ask('GET', `/sessions/${SESSION}`).catch(() => session)
      if (!hasEnded(now)) dialog.reject()
    }, 3000)
    const { button } = await dialog.launch()
    clearInterval(timer)
    try {
      if (button.label === larger?.label) await restartWith(larger.name)
      else if (button.accept) await ask('POST', `/sessions/${SESSION}/restart`)
      const now = await ask('GET', `/sessions/${SESSION}`)
      if (!hasEnded(now)) await untilReady()
    } catch (error) {
      sayFailure(error)
    } finally {
      isAsking = false
    }
  }

  const sayFailure = ({ message }) => {
    Notification.error(`The session could not be started again. ${message}`, { autoClose: false })
    askedAbout = ''
  }

  const restart = async (profile) => {
    isAsking = true
    await untilReady(() => restartWith(profile)).catch(sayFailure)
    isAsking = false
  }

  /** Calls `start` if there is one, and waits until the session runs. */
  const untilReady = async (start) => {
    Dialog.flush()
    const body = new Widget()
    const say = (wait) =>
      (body.node.textContent = `${wait} You can save your changes when it is ready.`)
    say('')
    // Not a notification, because JupyterLab loads the code for those from the session.
    const dialog = new Dialog({
      title: 'The session is starting again',
      body,
      buttons: [Dialog.cancelButton({ label: 'Hide' })],
    })
    void dialog.launch().catch(() => undefined)
    // Failed autosaves have queued their errors behind this dialog.
    const session = await Promise.resolve(start?.())
      .then(() => untilRunning(say))
      .finally(() => dialog.isDisposed || Dialog.flush())
    await startKernels()
    // If the connection has failed meanwhile, this throws, and the next look starts the kernels.
    await ask('GET', `/sessions/${SESSION}`)
    run = session.startedAt
    sayLoss(session)
    // Without a time, a notification appears only below the bell.
    Notification.success('The session runs again. You can save your changes now.', {
      autoClose: 10_000,
    })
  }

  /** Gives the open notebooks and consoles new kernels. */
  const startKernels = async () => {
    const { kernels, sessions } = app.serviceManager
    // Notices that the old kernels are gone.
    await Promise.allSettled([kernels.refreshRunning(), sessions.refreshRunning()])
    for (const { sessionContext: context } of app.shell.widgets('main')) {
      const name = context?.prevKernelName || context?.kernelPreference.name
      if (name && !context.session?.kernel) await context.changeKernel({ name })
    }
  }

  return {
    id: 'atelier:watch',
    autoStart: true,
    provides: IConnectionLost,
    activate(started) {
      app = started
      untilSignedIn = signInScript.holdWhileSignedOut(app)
      const lookAtAll = () => void Promise.allSettled([look(), showNotices()])
      // JupyterLab shows no notifications that come earlier.
      void started.restored.then(() => {
        lookAtAll()
        memoryScript.watchMemory({ app, restart, Dialog, Notification, Widget })
      })
      setInterval(lookAtAll, LOOK_MS)
      return async (...lost) => {
        if (isAsking) return
        const session = await look()
        const { baseUrl } = app.serviceManager.serverSettings
        if (session === undefined && !(await isSignedOut().catch(() => false)))
          await showWhileOffline(() => ConnectionLost(...lost), Dialog, baseUrl)
      }
    },
  }
}

/** Calls `show`, and closes the dialog that it opens when the server responds again. JupyterLab would leave it open. */
async function showWhileOffline(show, { tracker }, baseUrl) {
  const others = new Set(tracker.filter(() => true))
  // It opens its dialog at once, unless that is open already.
  void show()
  const dialog = tracker.find((each) => !others.has(each))
  if (dialog === undefined) return
  while (!dialog.isDisposed) {
    await new Promise((resolve) => setTimeout(resolve, 2000))
    const signal = AbortSignal.timeout(10_000)
    const response = await fetch(`${baseUrl}api/status`, { signal }).catch(() => undefined)
    if (response?.ok) dialog.reject()
  }
}

const openWindow = window.open.bind(window)

/** Leads links such as http://127.0.0.1:8050/, in terminals and in the output of notebooks, to the web app of this session. */
window.open = (link, ...rest) => {
  if (link) return openWindow(appLink(link), ...rest)
  // Terminals open an empty window first, and then set its address.
  const opened = openWindow(link, ...rest)
  return opened && withAppLinks(opened)
}
document.addEventListener(
  'click',
  ({ target }) => {
    const link = target instanceof Element ? target.closest('a[href]') : null
    if (link instanceof HTMLAnchorElement) {
      const wanted = appLink(link.href)
      if (wanted !== link.href) link.href = wanted
    }
  },
  true,
)

function withAppLinks(opened) {
  const location = {
    set href(link) {
      opened.location.href = appLink(link)
    },
  }
  return new Proxy(
    {},
    {
      get: (_target, key) => {
        if (key === 'location') return location
        const value = opened[key]
        return typeof value === 'function' ? value.bind(opened) : value
      },
      set: (_target, key, value) => {
        opened[key] = value
        return true
      },
    },
  )
}
