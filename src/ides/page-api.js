// What Atelier's scripts in the pages of all IDEs share. The pages have the origin of Atelier, so these functions can use the API
// as the signed-in user. `SESSION` is the id of the session.

/** How often a page asks for its session and for notices, in ms. */
const LOOK_MS = 30_000
/** How often a visible page asks for the memory of its session, in ms. The Launcher measures it as often. */
const MEMORY_LOOK_MS = 5000
const START_LOOK_MS = 1000
const RESUME_LOOK_MS = 3000
const SOON_MS = 30 * 60_000
/** When a page warns of a time limit, in minutes before it. The text changes each time, so a closed warning returns. */
const WARNING_MINUTES = [2, 5, 30]
/** When a page warns of the memory limit, in percent of it. */
const MEMORY_PERCENTS = [90, 80]
const KEEP_MS = 8 * 3_600_000
const KEEP = 'Keep for 8 hours'
const MORE_MEMORY = 'More memory…'
const SIGN_IN = {
  label: 'Sign in again',
  message: 'Your sign-in has ended. Keep this tab open: it continues when you have signed in.',
}
/** The key under which browsers store the notices that the user has dismissed, in an IDE or on a page of Atelier. */
const DISMISSED = 'atelier-notices-put-away'

async function ask(method, path, body, headers = {}) {
  const response = await fetch(`${location.origin}/api/v1${path}`, {
    method,
    headers,
    ...(body !== undefined && {
      body: JSON.stringify(body),
      headers: { ...headers, 'content-type': 'application/json' },
    }),
  })
  const answer = await response.json()
  if (response.ok) return answer
  const { code, message = response.statusText } = answer.error ?? {}
  throw Object.assign(new Error(message), { code })
}

/** Returns whether the user must sign in again. Throws if the server does not respond. */
async function isSignedOut() {
  const { status } = await fetch(`${location.origin}/api/v1/sessions/${SESSION}`)
  return status === 401
}

/** True if only the user can start the session again. */
function hasEnded({ state, willResume }) {
  return !willResume && (state === 'Stopped' || state === 'Failed' || state === 'Lost')
}

function isRunning({ state }) {
  return state === 'Active' || state === 'Idle'
}

/** Returns the most urgent warning about a session, or undefined. It has a `message`, and may have a `detail` and `actions`. */
function sessionWarning(session) {
  const maintenance = maintenanceWarning(session)
  const urgent = stopWarning(session) ?? (maintenance?.isNear ? maintenance : undefined)
  return urgent ?? memoryWarning(session) ?? maintenance
}

function maintenanceWarning(session) {
  if (!isRunning(session) || !session.maintenance) return undefined
  const { at, reason, keeps, canMove } = session.maintenance
  const minutes = WARNING_MINUTES.find((each) => Date.parse(at) - Date.now() <= each * 60_000)
  const day = { weekday: 'long', month: 'short', day: 'numeric' }
  const time = new Date(at).toLocaleString([], {
    ...(!minutes && day),
    hour: '2-digit',
    minute: '2-digit',
  })
  const when = minutes ? `within ${minutes} minutes, at ${time},` : `on ${time}`
  return {
    message: `This session stops ${when} for maintenance${reason ? ` (${reason})` : ''}.`,
    detail: `It then starts again. ${keeps}`,
    actions: canMove ? { 'Move now': () => ask('POST', `/sessions/${SESSION}/move`) } : {},
    isNear: minutes !== undefined,
  }
}

/** Returns what a session has lost in a maintenance, but only once for each run in this browser. */
function untoldLoss({ resumed, startedAt }) {
  const key = `atelier-resumed-${SESSION}`
  if (!resumed || localStorage.getItem(key) === startedAt) return undefined
  localStorage.setItem(key, startedAt)
  return resumed
}

function memoryWarning({ memoryBytes, limits }) {
  const most = limits?.memoryBytes
  const percent = most && MEMORY_PERCENTS.find((each) => memoryBytes * 100 >= each * most)
  if (!percent) return undefined
  const message = `This session uses over ${percent} % of its ${memoryText(most)} of memory. At the limit, its largest program is killed. Save your work.`
  return { message }
}

/** Returns a text such as "Memory: 312 MiB of 1 GiB"; empty if the use is unknown. */
function memoryUse({ memoryBytes, limits }) {
  if (memoryBytes == null) return ''
  const limit = limits?.memoryBytes ? ` of ${memoryText(limits.memoryBytes)}` : ''
  return `Memory: ${memoryText(memoryBytes)}${limit}`
}

/** Returns the `message` that the system has killed a program for lack of memory, until a page of this browser calls `dismiss`. */
function openKill(session, storage = localStorage) {
  const { outOfMemory, startedAt } = session
  const [key, mark] = [`atelier-memory-${SESSION}`, `${startedAt} ${outOfMemory?.count}`]
  if (!outOfMemory || !isRunning(session) || storage.getItem(key) === mark) return undefined
  return { message: killMessage(session), dismiss: () => storage.setItem(key, mark) }
}

/** Returns the message of `openKill`, but only once for each kill. */
function untoldKill(session, storage) {
  const kill = openKill(session, storage)
  kill?.dismiss()
  return kill?.message
}

function killMessage({ outOfMemory, limits }) {
  if (outOfMemory.cause === 'server')
    return 'The server ran out of memory, and the system killed a program of this session. The session was below its own limit.'
  const limit = limits?.memoryBytes ? `limit of ${memoryText(limits.memoryBytes)}` : 'limit'
  return `This session ran out of memory. It reached its ${limit}, and the system killed a program.`
}

/** Returns the user's next larger profile if the session has reached its limit. The profile must keep its cluster, image and GPUs. */
async function largerProfile({ outOfMemory, limits, cluster, options }) {
  if (outOfMemory?.cause !== 'limit' || !limits?.memoryBytes) return undefined
  const { items } = await ask('GET', '/profiles').catch(() => ({ items: [] }))
  const fits = (profile) =>
    profile.memoryBytes > limits.memoryBytes &&
    [null, cluster ?? 'Local'].includes(profile.cluster) &&
    [undefined, options?.image].includes(profile.options?.image) &&
    (profile.options?.gpus ?? 0) === (options?.gpus ?? 0)
  const [larger] = items.filter(fits).toSorted((a, b) => a.memoryBytes - b.memoryBytes)
  if (larger === undefined) return undefined
  const size = memoryText(larger.memoryBytes)
  return {
    name: larger.name,
    label: `Start again with ${size}`,
    question: `The profile ${larger.title} has ${size} of memory. To get it, the session must start again. That ends running code, and keeps your files and unsaved edits.`,
  }
}

/** Starts the session with another profile. The server stops it first if it runs. */
function restartWith(profile) {
  return ask('POST', `/sessions/${SESSION}/restart`, { profile, stop: true })
}

function memoryText(bytes) {
  const mib = bytes / 2 ** 20
  return mib < 1024 ? `${Math.round(mib)} MiB` : `${Number((mib / 1024).toFixed(1))} GiB`
}

/** Returns the warning before the next automatic end of a session, or undefined if none is near. Users cannot extend a time limit. */
function stopWarning(session) {
  const { stopsAt, stopsFor, endsAt } = session
  const [stops, ends] = [stopsAt, endsAt].map((time) => (time ? Date.parse(time) : Infinity))
  const at = Math.min(stops, ends)
  if (!isRunning(session) || at - Date.now() > SOON_MS) return undefined
  if (Date.parse(session.maintenance?.at) <= at) return undefined
  const time = new Date(at).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' })
  if (ends <= stops) {
    const minutes = WARNING_MINUTES.find((each) => at - Date.now() <= each * 60_000)
    const message = `This session ends within ${minutes} minutes, at ${time}, because it reaches its time limit. Save your work.`
    return { message }
  }
  const why = stopsFor === 'age' ? 'because it reaches its maximum age' : 'unless you use it'
  return { message: `Atelier stops this session at ${time}, ${why}.`, actions: { [KEEP]: keep } }
}

/** Keeps the session for at least 8 hours, and returns a sentence that says until when. */
async function keep() {
  const { keepUntil, keepUntilAtMost } = await ask('GET', `/sessions/${SESSION}`)
  const until = Math.min(Date.now() + KEEP_MS, Date.parse(keepUntilAtMost))
  const body = { until: new Date(until).toISOString() }
  // A node of release 0.5.0 ignores the query.
  const isKept = Date.parse(keepUntil) >= until
  const kept = isKept
    ? { keepUntil }
    : await ask('PUT', `/sessions/${SESSION}/keep?onlyLonger=true`, body)
  const time = new Date(kept.keepUntil).toLocaleString([], {
    dateStyle: 'full',
    timeStyle: 'short',
  })
  return `Atelier keeps this session until ${time}.`
}

/** Returns the buttons of a warning by their labels. Each calls `after` when it is done. */
function actionsOf({ actions = {} } = {}, after) {
  return Object.fromEntries(
    Object.entries(actions).map(([label, act]) => [label, () => act().then(after)]),
  )
}

/** Says why a starting session waits in its cluster, and until when; empty if it does not wait. */
function waitText({ waitsFor, expectedStart }) {
  const start = new Date(expectedStart ?? 0)
  if (!waitsFor || start <= Date.now()) return waitsFor ?? ''
  return `${waitsFor} Expected start: ${start.toLocaleString([], { dateStyle: 'short', timeStyle: 'short' })}.`
}

/** Returns the session once it runs, and passes to `onWait` why it waits. Throws the reason if the session ends. */
async function untilRunning(onWait) {
  for (;;) {
    const session = await ask('GET', `/sessions/${SESSION}`).catch((error) => {
      if (error.code === 'SESSION_NOT_FOUND') throw error
      // The only server may be rebooting.
      return {
        willResume: true,
        reason: error.code ? error.message : 'The server does not respond.',
      }
    })
    const { state, willResume, reason } = session
    if (isRunning(session)) return session
    if (!willResume && (state === 'Failed' || state === 'Stopped')) throw new Error(reason)
    onWait(willResume ? (reason ?? '') : waitText(session))
    await new Promise((resolve) => setTimeout(resolve, willResume ? RESUME_LOOK_MS : START_LOOK_MS))
  }
}

/** Returns notices if access or a credential ends soon, because some users see only their IDE for days. */
async function signInNotices() {
  const { mustSignInAgain, accessEndsAt, hasCredentials } = await ask('GET', '/me').catch(
    () => ({}),
  )
  const { items = [] } = hasCredentials ? await ask('GET', '/credentials').catch(() => ({})) : {}
  const at = (time) => new Date(time).toLocaleString([], { dateStyle: 'short', timeStyle: 'short' })
  const warning = (id, version, text) => ({
    id,
    version,
    text,
    severity: 'warning',
    dismissible: true,
  })
  const ending = items
    .filter(({ endsAt }) => endsAt !== null && Date.parse(endsAt) < Date.now() + 86_400_000)
    .map(({ name, state, endsAt }) => {
      const what = state === 'lapsed' ? 'has lapsed' : `ends at ${at(endsAt)}`
      const text = `Your credential ${name} ${what}. See ${location.origin}/settings.`
      return warning(`credential-${name}`, `${state}.${endsAt}`, text)
    })
  if (!mustSignInAgain) return ending
  const text = `Your identity provider could not confirm you. Your access stops at ${at(accessEndsAt)}, unless you sign in again at ${location.origin}/sign-in before.`
  return [...ending, warning('sign-in', accessEndsAt, text)]
}

/** The last response about the disks. Without it, their notices would leave and return with each change of the tab. */
let diskUse = {}

/** Returns notices if saving in the home directory or a team folder may soon fail. A dismissed one returns on the next day. */
async function diskNotices() {
  // Readings cost a job. VS Code's extension has no document.
  if (!globalThis.document?.hidden)
    diskUse = await ask('GET', '/files/disk?background=true').catch(() => diskUse)
  const { warning, teamWarnings = [] } = diskUse
  const notice = (id, { step, text }, advice = '') => {
    const version = `${step}.${new Date().toDateString()}`
    return { id, version, text: text + advice, severity: 'warning', dismissible: true }
  }
  const ofTeams = teamWarnings.map((each) => notice(`disk-${each.teams[0]}`, each))
  const advice = ` See "What takes the space" at ${location.origin}/files.`
  return warning ? [notice('disk', warning, advice), ...ofTeams] : ofTeams
}

/** Returns the notices of administrators, and those about the user's own account. */
async function allNotices() {
  const { items } = await ask('GET', '/notices')
  return [...items, ...(await signInNotices()), ...(await diskNotices())]
}

/** Returns the notices that the user has not dismissed. `dismiss` hides one on all pages, if it allows that. */
async function openNotices() {
  const dismissed = () => JSON.parse(localStorage.getItem(DISMISSED) ?? '[]')
  return (await allNotices()).flatMap((notice) => {
    const mark = `${notice.id}.${notice.version}`
    if (notice.dismissible && dismissed().includes(mark)) return []
    const dismiss = () => {
      if (notice.dismissible)
        localStorage.setItem(DISMISSED, JSON.stringify([...dismissed(), mark]))
    }
    return [{ ...notice, dismiss }]
  })
}

/** The functions that remove the notices on this page, by id and version. */
const shownNotices = new Map()

/** Shows the new ones of these notices, and removes all others. `show` returns the function that removes its notice. */
function followNotices(notices, show) {
  const current = new Map(notices.map((notice) => [`${notice.id}.${notice.version}`, notice]))
  for (const [mark, remove] of shownNotices) {
    if (current.has(mark)) continue
    shownNotices.delete(mark)
    remove()
  }
  for (const [mark, notice] of current) {
    if (!shownNotices.has(mark)) shownNotices.set(mark, show(notice))
  }
}

/** The names of the session's own host in links that programs print. In the browser, they mean another machine. */
const OWN_HOST = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\])$/

/** Turns a link such as http://127.0.0.1:8050/ into that of the session's web app. Returns other links unchanged. */
function appLink(link) {
  if (!URL.canParse(link, location.href)) return link
  const { hostname, port, pathname, search, hash } = new URL(link, location.href)
  if (port === '' || port === location.port || !OWN_HOST.test(hostname)) return String(link)
  return `${location.origin}/apps/${SESSION}/${port}${pathname}${search}${hash}`
}

/** Returns the address of Atelier's dialog for a job or schedule of this file, with the programs and resources of the session. */
function jobDialogAddress(script, isSchedule) {
  const query = new URLSearchParams({
    script,
    from: SESSION,
    ...(isSchedule && { repeat: 'true' }),
  })
  return `${location.origin}/jobs?${query}`
}

/** Returns the address of Atelier's dialog that publishes this file or folder. The dialog explains what cannot be published. */
function publishDialogAddress(path) {
  return `${location.origin}/publications?${new URLSearchParams({ path, from: SESSION })}`
}
