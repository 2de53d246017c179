// Runs in the pages of VS Code as a web extension, so that it keeps running when the session has ended. It leads back to
// Atelier, shows notices, warns before the session is stopped, and starts an ended session again. The pages have the origin
// of Atelier, so this script can use the API as the signed-in user. `SESSION` is the id of the session.

const { commands, env, StatusBarAlignment, Uri, window } = require('vscode')

const LOOK_MS = 30_000
const START_LOOK_MS = 1000
const SOON_MS = 30 * 60_000
const KEEP_MS = 8 * 3_600_000
const START_AGAIN = 'Start again'
const KEEP = 'Keep for 8 hours'

exports.activate = ({ subscriptions }) => {
  const way = window.createStatusBarItem('atelier.home', StatusBarAlignment.Left, 1000)
  way.name = 'Atelier'
  way.text = '$(home) Atelier'
  way.tooltip = 'Open your sessions'
  way.command = 'atelier.home'
  way.show()
  const timer = setInterval(look, LOOK_MS)
  look()
  subscriptions.push(
    way,
    { dispose: () => clearInterval(timer) },
    commands.registerCommand('atelier.home', () =>
      env.openExternal(Uri.parse(`${location.origin}/`)),
    ),
    commands.registerCommand('atelier.keep', keep),
  )
}

/** The ends and stops about which the user was told. */
const told = new Set()

function look() {
  void Promise.allSettled([lookAtSession(), showNotices()])
}

async function lookAtSession() {
  const { state, stateAt, reason, stopsAt, stopsFor } = await ask('GET', `/sessions/${SESSION}`)
  if (state === 'Stopped' || state === 'Failed' || state === 'Lost') {
    if (isTold(stateAt)) return
    const message = `This session has ended. ${reason ?? ''} Start it again to continue.`
    if ((await window.showErrorMessage(message, START_AGAIN)) === START_AGAIN) await startAgain()
    return
  }
  if (stopsAt === null || Date.parse(stopsAt) - Date.now() > SOON_MS || isTold(stopsAt)) return
  const time = new Date(stopsAt).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })
  const why = stopsFor === 'age' ? 'because it reaches its maximum age' : 'unless you use it'
  const message = `Atelier stops this session at ${time}, ${why}.`
  if ((await window.showWarningMessage(message, KEEP)) === KEEP) await keep()
}

async function startAgain() {
  try {
    await ask('POST', `/sessions/${SESSION}/restart`)
    for (;;) {
      const { state, reason } = await ask('GET', `/sessions/${SESSION}`)
      if (state === 'Failed') throw new Error(reason)
      if (state === 'Active' || state === 'Idle') break
      await new Promise((resolve) => setTimeout(resolve, START_LOOK_MS))
    }
    // VS Code restores unsaved files when it loads.
    await commands.executeCommand('workbench.action.reloadWindow')
  } catch (error) {
    await window.showErrorMessage(`The session could not be started again. ${error.message}`)
  }
}

async function showNotices() {
  const { items } = await ask('GET', '/notices')
  const shows = { critical: window.showErrorMessage, warning: window.showWarningMessage }
  for (const { id, version, text, severity } of items) {
    if (!isTold(`${id}.${version}`)) void (shows[severity] ?? window.showInformationMessage)(text)
  }
}

function isTold(what) {
  const known = told.has(what)
  told.add(what)
  return known
}

async function keep() {
  const { keepUntilAtMost } = await ask('GET', `/sessions/${SESSION}`)
  const until = Math.min(Date.now() + KEEP_MS, Date.parse(keepUntilAtMost))
  await ask('PUT', `/sessions/${SESSION}/keep`, { until: new Date(until).toISOString() })
}

async function ask(method, path, body) {
  const response = await fetch(`${location.origin}/api/v1${path}`, {
    method,
    ...(body !== undefined && {
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json' },
    }),
  })
  const answer = await response.json()
  if (!response.ok) throw new Error(answer.error?.message ?? response.statusText)
  return answer
}
