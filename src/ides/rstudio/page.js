// Runs in RStudio's page. It leads back to Atelier, shows notices, warns before the session is stopped, and starts an ended session
// again. It uses page-api.js, page-requests.js and page-job.js.

/** How long a lost connection is not worth a message, in ms. The restart of a node is often shorter. */
const QUIET_MS = 2000
/** How long the page says that it has submitted a job, in ms. */
const JOB_MS = 20_000

const STYLE = `
:host { all: initial; font: 13px/1.4 system-ui, sans-serif; color-scheme: light dark; }
nav { position: fixed; z-index: 50; top: 11px; right: 44px; display: flex; gap: 6px; }
nav > a, nav > button { padding: 1px 10px; border: 0; border-radius: 10px; background: #1c4f9c; color: white; font-size: 12px; text-decoration: none; }
nav > :hover { text-decoration: underline; }
section { position: fixed; z-index: 2147483647; top: 40px; left: 50%; translate: -50%; width: min(36rem, 100vw - 16px); display: grid; gap: 8px; }
div { display: flex; flex-wrap: wrap; gap: 8px; align-items: center; padding: 10px 12px; border-radius: 6px; background: Canvas; color: CanvasText;
  border: 1px solid GrayText; border-left: 5px solid #1c7ed6; box-shadow: 0 2px 12px #0005; }
.warning { border-left-color: #f08c00; }
.critical { border-left-color: #e03131; }
p { flex: 1 1 16rem; margin: 0; overflow-wrap: anywhere; }
button { font: inherit; padding: 4px 10px; cursor: pointer; }`

const element = (name, properties) => Object.assign(document.createElement(name), properties)
const host = element('aside', { ariaLabel: 'Atelier' })
const messages = element('section', { ariaLive: 'polite' })
/** The messages on the page by their subject, and what each one says. */
const shown = new Map()

/** Shows a message instead of the previous one about this subject. `actions` has the functions of its buttons by their labels. */
function show(subject, text, { severity = 'info', actions = {} } = {}) {
  if (shown.get(subject)?.text === text) return
  const box = element('div', {
    className: severity,
    role: severity === 'info' ? 'status' : 'alert',
  })
  const buttons = Object.entries(actions).map(([textContent, act]) =>
    element('button', { textContent, onclick: () => attempt(act, box) }),
  )
  box.append(element('p', { textContent: text }), ...buttons)
  hide(subject)
  shown.set(subject, { text, box })
  messages.append(box)
}

function hide(subject) {
  shown.get(subject)?.box.remove()
  shown.delete(subject)
}

/** Removes a message from the page, until its text changes. */
function dismiss(box) {
  box.remove()
}

async function attempt(act, box) {
  try {
    hide('failure')
    await act(box)
  } catch (error) {
    showFailure(error.message)
  }
}

function showFailure(text) {
  show('failure', text, { severity: 'critical', actions: { Close: () => hide('failure') } })
}

let lostAt

async function lookAtSession() {
  const session = await ask('GET', `/sessions/${SESSION}`).catch((error) => ({ error }))
  await showKill(session)
  const larger = hasEnded(session) ? await largerProfile(session) : undefined
  const [text, options] = stateMessage(session, larger) ?? []
  if (text === undefined) hide('state')
  else show('state', text, options)
  const loss = untoldLoss(session)
  if (loss) show('resumed', loss, { actions: { Close: () => hide('resumed') } })
  const warning = session.error ? undefined : sessionWarning(session)
  if (warning === undefined) return hide('warning')
  const actions = { ...actionsOf(warning, lookAtSession), Close: dismiss }
  show('warning', `${warning.message} ${warning.detail ?? ''}`.trim(), {
    severity: 'warning',
    actions,
  })
}

/** Returns the text and the options of the message about a session that the page cannot use now. */
function stateMessage({ error, state, reason, willResume, ...outlook }, larger) {
  if (error?.code === 'SESSION_NOT_FOUND') {
    return [
      'This session was removed. Copy any unsaved text from this page.',
      { severity: 'critical' },
    ]
  }
  if (error?.code === 'NOT_SIGNED_IN') {
    const actions = { [SIGN_IN.label]: () => window.open('/', '_blank') }
    return [SIGN_IN.message, { severity: 'warning', actions }]
  }
  if (willResume) return [`${reason ?? ''} Keep this page open.`, { severity: 'warning' }]
  if (hasEnded({ state })) {
    const what = state === 'Lost' ? '' : 'This session has ended.'
    const text = `${what} ${reason ?? ''}`.trim()
    const actions = {
      'Start again': () => startAgain(),
      ...(larger && { [larger.label]: () => startAgain(larger.name) }),
    }
    return [text, { severity: 'critical', actions }]
  }
  if (state === 'Stopping') return [reason ?? 'This session is stopping.', { severity: 'warning' }]
  if (state === 'Starting') return [`This session is starting again. ${waitText(outlook)}`.trim()]
  if (lostAt === undefined || performance.now() - lostAt < QUIET_MS) return undefined
  return ['The connection to this session is interrupted. Reconnecting…', { severity: 'warning' }]
}

async function showKill(session) {
  if (session.error) return
  const kill = openKill(session)
  if (kill === undefined) return hide('memory')
  if (shown.has('memory')) return
  const larger = await largerProfile(session)
  // Until the user closes it, the message returns after the reload with which R continues.
  const close = () => {
    kill.dismiss()
    hide('memory')
  }
  const restart = async () => {
    close()
    await startAgain(larger.name)
    // RStudio does not reconnect after R has ended unexpectedly.
    if (shown.has('crash')) location.reload()
  }
  const offer = () =>
    show('memory', larger.question, { actions: { [larger.label]: restart, Cancel: close } })
  const actions = { ...(larger && { [MORE_MEMORY]: offer }), Close: close }
  show('memory', kill.message, { severity: 'critical', actions })
}

async function startAgain(profile) {
  await (profile ? restartWith(profile) : ask('POST', `/sessions/${SESSION}/restart`))
  connection.attempts = 0
  // If the start fails, the message about the state says why.
  await untilRunning(() => void lookAtSession()).catch(() => undefined)
  await lookAtSession()
}

async function showNotices() {
  followNotices(await openNotices(), ({ id, text, severity, ...notice }) => {
    const close = (box) => {
      notice.dismiss()
      dismiss(box)
    }
    // Every notice can be closed for this page, because it covers a part of RStudio.
    show(`notice ${id}`, text, { severity, actions: { Close: close } })
    return () => hide(`notice ${id}`)
  })
}

/** Says once for each run of the session that its workspace was lost. */
async function showLost() {
  const { lost } = (await frontStatus()) ?? {}
  const key = `atelier-lost-${SESSION}`
  if (!lost || localStorage.getItem(key) === String(lost.foundAt)) return
  const restored = lost.restoredFrom && new Date(lost.restoredFrom).toLocaleString()
  const text = `R could not save its workspace when this session last ended. ${
    restored ? `The workspace of ${restored} was restored.` : 'Its variables are lost.'
  }`
  const close = (box) => {
    localStorage.setItem(key, String(lost.foundAt))
    dismiss(box)
  }
  show('lost', text, { severity: 'warning', actions: { Close: close } })
}

/** Says once that R has ended unexpectedly, and what the next R restores. */
async function showCrash() {
  const { crash } = (await frontStatus()) ?? {}
  const key = `atelier-crash-${SESSION}`
  if (!crash || localStorage.getItem(key) === String(crash.at)) return
  const end = crash.isKilled ? 'R was killed.' : 'R has crashed.'
  const next = crash.restoresFrom
    ? `It continues with the workspace of ${new Date(crash.restoresFrom).toLocaleString()}.`
    : 'Its variables are lost.'
  const restart = () => {
    localStorage.setItem(key, String(crash.at))
    location.reload()
  }
  show('crash', `${end} ${next}`, { severity: 'critical', actions: { Continue: restart } })
}

async function runAsJob() {
  const { id, name } = await submitOpenFile()
  const actions = { 'Open job': () => window.open(`/jobs/${id}`, 'atelier-home'), Close: dismiss }
  show('job', `Submitted ${name} as the job ${id}.`, { actions })
  // The message covers RStudio's toolbar.
  const { box } = shown.get('job')
  setTimeout(() => dismiss(box), JOB_MS)
}

function start() {
  const link = element('a', { href: '/', target: 'atelier-home', textContent: 'My Sessions' })
  const job = element('button', {
    textContent: 'Run as Job',
    title: 'Submit the open file as a job',
    onclick: () => attempt(runAsJob),
  })
  const publish = element('button', {
    textContent: 'Publish…',
    title: 'Publish the open file',
    onclick: () => attempt(publishOpenFile),
  })
  const links = element('nav')
  links.append(job, publish, link)
  host
    .attachShadow({ mode: 'open' })
    .append(element('style', { textContent: STYLE }), links, messages)
  // Not in the body, which RStudio hides from screen readers while a dialog is open.
  document.documentElement.append(host)
  const look = () => void Promise.allSettled([lookAtSession(), showNotices(), showCrash()])
  look()
  setInterval(look, LOOK_MS)
  setInterval(() => document.hidden || void lookAtSession(), MEMORY_LOOK_MS)
  void showLost()
  connection.addEventListener('refusal', ({ detail: { url, message } }) => {
    // The front learns how R has ended a moment after its connections close.
    if (url.endsWith('/get_events')) setTimeout(showCrash, QUIET_MS)
    // RStudio itself ignores this error.
    if (url.endsWith('/render_rmd')) showFailure(message)
  })
  connection.addEventListener('change', () => {
    lostAt = connection.isLost ? (lostAt ?? performance.now()) : undefined
    void lookAtSession()
    if (!connection.isLost) void showLost()
  })
}

const openWindow = window.open.bind(window)
window.open = (link, ...rest) => openWindow(link && appLink(link), ...rest)
// RStudio's other windows, such as that of a Shiny app, name a view.
if (!new URLSearchParams(location.search).has('view')) addEventListener('DOMContentLoaded', start)
