// The page of a desktop. It follows the functions of page-api.js, and `TITLE`.
const { default: RFB } = await import('./novnc.js')

const RECONNECT_MS = 1000
/** vnc-server.sh gives the server this limit, above which it ignores a text. */
const CLIPBOARD_MIB = 8

const find = (selector) => document.querySelector(selector)
const clipboard = find('textarea')
const shown = new Map()
let screen

/** Shows one message for each subject, with a button for each of `actions`. Without a text, removes it. */
function show(subject, text, actions = {}) {
  if (shown.get(subject)?.firstChild.data === text) return
  shown.get(subject)?.remove()
  shown.delete(subject)
  if (!text) return
  const box = Object.assign(document.createElement('div'), { className: 'message' })
  box.append(text)
  for (const [textContent, action] of Object.entries(actions)) {
    const onclick = () => action().catch((error) => show(subject, error.message, actions))
    box.append(Object.assign(document.createElement('button'), { textContent, onclick }))
  }
  shown.set(subject, box)
  find('#messages').append(box)
}

function connect() {
  screen = new RFB(
    find('main'),
    new URL('.atelier/screen', location.href).href.replace('http', 'ws'),
  )
  screen.resizeSession = true
  // For the time until the server has resized, and for a second tab of another size.
  screen.scaleViewport = true
  screen.addEventListener('connect', () => {
    show('connection')
    if (!find('dialog').open) screen.focus()
    void sendClipboard()
  })
  screen.addEventListener('disconnect', () => {
    show('connection', 'Reconnecting…')
    setTimeout(reconnect, RECONNECT_MS)
  })
  screen.addEventListener('clipboard', ({ detail: { text } }) => {
    clipboard.value = text
    navigator.clipboard?.writeText(text).catch(() => {})
  })
}

async function reconnect() {
  const session = await ask('GET', `/sessions/${SESSION}`).catch((error) => ({ error }))
  if (isRunning(session)) {
    show('connection', 'Reconnecting…')
    return connect()
  }
  if (hasEnded(session)) {
    const restart = () => ask('POST', `/sessions/${SESSION}/restart`)
    show('connection', `This session has ended. ${session.reason ?? ''}`, {
      'Start again': restart,
      ...(session.logTail && { 'Show log': async () => location.assign(`/sessions/${SESSION}`) }),
    })
  } else if (session.willResume) {
    show('connection', session.reason)
  } else if (session.error?.code === undefined) {
    show('connection', waitText(session) || 'Reconnecting…')
  } else {
    show('connection', session.error.message)
  }
  if (session.error?.code !== 'SESSION_NOT_FOUND') setTimeout(reconnect, RECONNECT_MS)
}

/** Gives the desktop what the user has copied elsewhere. Browsers that do not allow this have the dialog. */
async function sendClipboard() {
  const text = await navigator.clipboard?.readText().catch(() => '')
  if (!text || text === clipboard.value) return
  clipboard.value = text
  offerText(text)
}

function offerText(text) {
  // VNC sends each line end as two bytes, and one more byte after the text.
  const fits = new Blob([text.replaceAll(/\r\n?|\n/g, '\r\n')]).size < CLIPBOARD_MIB * 2 ** 20
  const warning = `The copied text is too large for the desktop, which takes up to ${CLIPBOARD_MIB} MiB. Upload it as a file.`
  show('clipboard', fits ? undefined : warning, { Close: async () => show('clipboard') })
  // Otherwise the desktop would paste the previous text.
  screen.clipboardPasteFrom(fits ? text : '')
}

async function showWarning() {
  const session = await ask('GET', `/sessions/${SESSION}`)
  const warning = sessionWarning(session)
  const text = warning && `${warning.message} ${warning.detail ?? ''}`.trim()
  show('warning', text, actionsOf(warning, showWarning))
  const loss = untoldLoss(session)
  if (loss) show('resumed', loss, { Close: async () => show('resumed') })
}

async function showNotices() {
  const notices = await openNotices()
  for (const { id, text, dismissible, dismiss } of notices) {
    const close = () => Promise.resolve(dismiss()).then(showNotices)
    show(`notice ${id}`, text, dismissible ? { Close: close } : {})
  }
  for (const subject of shown.keys()) {
    if (subject.startsWith('notice ') && !notices.some(({ id }) => subject === `notice ${id}`))
      show(subject)
  }
}

document.title = find('h1').textContent = TITLE
find('#open-clipboard').onclick = () => find('dialog').showModal()
find('dialog').onclose = () => screen.focus()
clipboard.oninput = () => offerText(clipboard.value)
addEventListener('focus', () => void sendClipboard())
// The desktop takes all other keys, also Tab.
addEventListener(
  'keyup',
  ({ key, ctrlKey, altKey, shiftKey }) => {
    const held = [
      ctrlKey || key === 'Control',
      altKey || key === 'Alt',
      shiftKey || key === 'Shift',
    ]
    if (held.every(Boolean) && ['Control', 'Alt', 'Shift'].includes(key))
      find('#open-clipboard').focus()
  },
  { capture: true },
)
const look = () => void Promise.allSettled([showWarning(), showNotices()])
setInterval(look, LOOK_MS)
look()
connect()
