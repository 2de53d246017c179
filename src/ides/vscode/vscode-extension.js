// Runs in the pages of VS Code as a web extension, so that it keeps running when the session has ended. It leads back to
// Atelier, shows notices, warns before the session is stopped, and starts an ended session again. It uses page-api.js
// and vscode-drafts.js.

const { commands, env, ProgressLocation, StatusBarAlignment, Uri, window } = require('vscode')

const START_AGAIN = 'Start again'

/** VS Code's storage in the browser. An extension has no `localStorage`. */
let storage
/** When the run began to which this window is connected. */
let run
let isWaiting = false
let isOfferingSignIn = false
/** The entry of the status bar with the session's memory. */
let gauge

exports.activate = ({ subscriptions, globalState }) => {
  storage = globalState
  const way = window.createStatusBarItem('atelier.home', StatusBarAlignment.Left, 1000)
  way.name = 'Atelier'
  way.text = '$(home) Atelier'
  way.tooltip = 'Open your sessions'
  way.command = 'atelier.home'
  way.show()
  gauge = window.createStatusBarItem('atelier.memory', StatusBarAlignment.Left, 999)
  gauge.name = 'Memory of the session'
  gauge.show()
  const timer = setInterval(look, LOOK_MS)
  const memoryTimer = setInterval(() => {
    if (window.state.focused) void lookAtSession().catch(() => (gauge.text = ''))
  }, MEMORY_LOOK_MS)
  look()
  subscriptions.push(
    way,
    gauge,
    { dispose: () => clearInterval(memoryTimer) },
    ...keepDrafts(),
    { dispose: () => clearInterval(timer) },
    commands.registerCommand('atelier.home', () =>
      env.openExternal(Uri.parse(`${location.origin}/`)),
    ),
    commands.registerCommand(
      'atelier.keep',
      async () => void window.showInformationMessage(await keep()),
    ),
    commands.registerCommand('atelier.job', () => openJobDialog(false)),
    commands.registerCommand('atelier.schedule', () => openJobDialog(true)),
    commands.registerCommand('atelier.publish', openPublishDialog),
  )
}

async function openJobDialog(isSchedule) {
  const file = window.activeNotebookEditor?.notebook ?? window.activeTextEditor?.document
  if (file?.uri.scheme !== 'vscode-remote')
    return window.showErrorMessage('Open the saved file that you want to run as a job.')
  const { path } = file.uri
  await saveAndOpen(path, 'A job runs what is saved.', jobDialogAddress(path, isSchedule))
}

/** Menus pass their file or folder. The command palette passes nothing. */
async function openPublishDialog(uri = window.tabGroups.activeTabGroup.activeTab?.input?.uri) {
  if (uri?.scheme !== 'vscode-remote')
    return window.showErrorMessage('Open the saved file that you want to publish.')
  await saveAndOpen(uri.path, 'Atelier publishes what is saved.', publishDialogAddress(uri.path))
}

/** Offers to save the changes of a file, or of the files in a folder, and then opens a dialog of Atelier. */
async function saveAndOpen(path, reason, address) {
  for (const file of [...workspace.notebookDocuments, ...workspace.textDocuments]) {
    const { scheme, path: filePath } = file.uri
    if (!file.isDirty || scheme !== 'vscode-remote' || !`${filePath}/`.startsWith(`${path}/`))
      continue
    const question = `Save ${filePath === path ? 'the file' : filePath}? ${reason}`
    if (!(await window.showWarningMessage(question, { modal: true }, 'Save'))) return
    if (!(await file.save())) return
  }
  // As a Uri, the address would lose the encoding of its query.
  await commands.executeCommand('vscode.open', address)
}

/** The ends and stops about which the user was told. */
const told = new Set()

function look() {
  void Promise.allSettled([lookAtSession(), showNotices()])
}

async function lookAtSession() {
  const session = await ask('GET', `/sessions/${SESSION}`).catch((error) => {
    if (error.code === 'NOT_SIGNED_IN') void offerSignIn()
    throw error
  })
  const { stateAt, startedAt, reason, willResume, resumed } = session
  run ??= startedAt
  gauge.text = memoryUse(session)
  if (isWaiting) return
  // This window cannot connect to another run, and only a reload removes the message about the end.
  if (willResume || (startedAt !== run && !hasEnded(session))) return reloadWhenRunning()
  if (resumed && storage.get(SESSION) !== startedAt) {
    void storage.update(SESSION, startedAt)
    void window.showInformationMessage(resumed)
  }
  if (hasEnded(session)) {
    if (isTold(stateAt)) return
    const message =
      session.state === 'Lost'
        ? reason
        : `This session has ended. ${reason ?? ''} Start it again to continue.`
    const larger = await largerProfile(session)
    const starts = {
      [START_AGAIN]: () => ask('POST', `/sessions/${SESSION}/restart`),
      ...(larger && { [larger.label]: () => restartWith(larger.name) }),
    }
    const start =
      starts[await window.showErrorMessage(withoutLinks(message), ...Object.keys(starts))]
    return start && reloadWhenRunning(start)
  }
  void showKill(session)
  const warning = sessionWarning(session)
  if (warning === undefined || isTold(warning.message)) return
  const actions = actionsOf(warning, look)
  const text = `${warning.message} ${warning.detail ?? ''}`.trim()
  const chosen = await window.showWarningMessage(withoutLinks(text), ...Object.keys(actions))
  await actions[chosen]?.().catch((error) => window.showErrorMessage(withoutLinks(error.message)))
}

/** VS Code reconnects when the user has signed in. */
async function offerSignIn() {
  if (isOfferingSignIn) return
  isOfferingSignIn = true
  if (await window.showWarningMessage(SIGN_IN.message, { modal: true }, SIGN_IN.label))
    await commands.executeCommand('atelier.home')
  // The next offer must leave time to sign in, or to copy unsaved text.
  setTimeout(() => (isOfferingSignIn = false), 2 * LOOK_MS)
}

async function showKill(session) {
  const getItem = (key) => storage.get(key)
  const message = untoldKill(session, {
    getItem,
    setItem: (key, mark) => storage.update(key, mark),
  })
  if (message === undefined) return
  const larger = await largerProfile(session)
  if (!(await window.showErrorMessage(message, ...(larger ? [MORE_MEMORY] : [])))) return
  if (await window.showWarningMessage(larger.question, { modal: true }, larger.label))
    await reloadWhenRunning(() => restartWith(larger.name))
}

/** Calls `start` if there is one, waits until the session runs, and loads the window again with its drafts. */
async function reloadWhenRunning(start) {
  isWaiting = true
  try {
    await start?.()
    const options = {
      location: ProgressLocation.Notification,
      title: 'The session is starting again',
    }
    await window.withProgress(options, (progress) =>
      untilRunning((message) => progress.report({ message: withoutLinks(message) })),
    )
    // A browser without storage for drafts must still get its session back.
    await storeDrafts().catch(() => undefined)
    await commands.executeCommand('workbench.action.reloadWindow')
  } catch (error) {
    void window.showErrorMessage(
      withoutLinks(`The session could not be started again. ${error.message}`),
    )
  } finally {
    isWaiting = false
  }
}

async function showNotices() {
  followNotices(await allNotices(), ({ text, severity }) => {
    const prefix = { warning: 'Warning: ', critical: 'Important: ' }[severity] ?? ''
    const { promise, resolve } = Promise.withResolvers()
    // An extension can remove only a notification of progress. A text in `cancellable` is the label of its button.
    const options = {
      location: ProgressLocation.Notification,
      title: withoutLinks(prefix + text),
      cancellable: 'Close',
    }
    void window.withProgress(options, (progress, closing) => {
      // A full bar does not move.
      progress.report({ increment: 100 })
      closing.onCancellationRequested(resolve)
      return promise
    })
    return resolve
  })
}

/** Keeps other people's text from becoming a link. In a notification, `[label](command:…)` would run that command. */
function withoutLinks(text) {
  return text.replaceAll('](', '] (')
}

function isTold(what) {
  const known = told.has(what)
  told.add(what)
  return known
}
