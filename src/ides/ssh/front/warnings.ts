import type { IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import { formatCount } from '../../../system/formats/format-count.ts'
import type { Connections } from './connections.ts'
import { findShells, showIn } from './shells.ts'

/** How often the front reads its session while it has connections, in ms. */
export const CHECK_MS = 15_000
/** When terminals get a warning, as pages do (page-api.js): in minutes before the end, and in percent of the memory limit. */
const MINUTES = [2, 5, 30]
const PERCENTS = [90, 80]

/** The fields of the API's session that warnings depend on. */
export interface Watched {
  readonly lastUsedAt: string
  readonly keepUntil?: string | null
  readonly stopsAt?: string | null
  readonly stopsFor?: string | null
  readonly endsAt?: string | null
  readonly maintenance?: {
    readonly at: string
    readonly reason: string | null
    readonly keeps: string
    readonly canMove: boolean
  }
  readonly resumed?: string
  readonly memoryBytes?: number | null
  readonly limits?: { readonly memoryBytes: number | null }
}

interface Warning {
  readonly text: string
  /** A terminal gets the same text again only for another occasion. */
  readonly occasion?: string | null | undefined
  /** Stands for a text that changes while its occasion lasts. */
  readonly subject?: string
}

/** Returns the warnings that are due at `now`. They name no time of day, because the user's time zone is unknown. */
export function warningsOf(session: Watched, now: number): readonly Warning[] {
  const all = [endWarning(session, now), maintenanceWarning(session, now), memoryWarning(session)]
  return all.filter((each) => each !== undefined)
}

function maintenanceWarning({ maintenance }: Watched, now: number): Warning | undefined {
  if (maintenance === undefined) return undefined
  const { at, reason, keeps, canMove } = maintenance
  const left = Math.max(1, Math.floor((Date.parse(at) - now) / 60_000))
  const hours = left < 60 ? '' : `${formatCount(Math.floor(left / 60), 'hour')} `
  const why = reason === null ? '' : ` (${reason})`
  const move = canMove ? ' To move it earlier, choose "Move now" on the home page.' : ''
  return {
    text: `This session stops in ${hours}${formatCount(left % 60, 'minute')} for maintenance${why}. It then starts again. ${keeps}${move}`,
    subject: 'maintenance',
    occasion: `${at} ${MINUTES.find((each) => left < each)}`,
  }
}

function endWarning(session: Watched, now: number): Warning | undefined {
  const { stopsAt, stopsFor, endsAt, lastUsedAt, keepUntil } = session
  const left = (time?: string | null) => (time ? Date.parse(time) - now : Infinity)
  // With a short limit, a session is near its stop even while the user types.
  const isInUse = stopsFor === 'idle' && now - Date.parse(lastUsedAt) < left(stopsAt)
  const [stops, ends] = [isInUse ? Infinity : left(stopsAt), left(endsAt)]
  const minutes = MINUTES.find((each) => Math.min(stops, ends) <= each * 60_000)
  if (minutes === undefined) return undefined
  const soon = `This session ends within ${minutes} minutes`
  if (ends <= stops) return { text: `${soon}, because it reaches its time limit. Save your work.` }
  const keep = 'To keep it, choose "Keep until…" on the home page.'
  return stopsFor === 'idle'
    ? { text: `${soon}, unless you use it. ${keep}`, occasion: `${lastUsedAt} ${keepUntil}` }
    : { text: `${soon}, because it reaches its maximum age. ${keep}`, occasion: keepUntil }
}

function memoryWarning({ memoryBytes, limits }: Watched): Warning | undefined {
  const most = limits?.memoryBytes
  const percent = most && PERCENTS.find((each) => (memoryBytes ?? 0) * 100 >= each * most)
  if (!percent) return undefined
  return {
    text: `This session uses over ${percent} % of its memory. At the limit, its largest program is killed. Save your work.`,
  }
}

/**
 * Returns a function that shows each due warning once in each interactive shell. For a connection without such a shell, the
 * client gets the warning, because only the client knows whether the output goes to a terminal.
 */
export function warner(
  environment: NodeJS.ProcessEnv,
  connections: Pick<Connections, 'ids' | 'warn'>,
): () => Promise<void> {
  const shown = new Set<string>()
  let isRefused = false
  /** How many more checks announce the loss. At the first one, the shell of a new connection may not run yet. */
  let lossChecks = 2
  return async () => {
    if (isRefused || connections.ids.length === 0) return shown.clear()
    const session = await readSession(environment)
    // After a lock of the user, the token stays invalid. Further attempts would count against this host.
    if (session === 'refused') return void (isRefused = true)
    if (session === undefined) return
    const loss: Warning[] = session.resumed && lossChecks > 0 ? [{ text: session.resumed }] : []
    lossChecks -= loss.length
    for (const { text, occasion, subject = text } of [
      ...loss,
      ...warningsOf(session, Date.now()),
    ]) {
      const once = (place: string, show: () => boolean) => {
        const key = `${place} ${subject} ${occasion}`
        if (!shown.has(key) && show()) shown.add(key)
      }
      const shells = await findShells(environment['ATELIER_DIRECTORY'] ?? '')
      for (const { leader, terminal } of shells) once(leader, () => showIn(terminal, text))
      for (const id of connections.ids)
        if (!shells.some(({ connection }) => connection === id))
          once(id, () => connections.warn(id, text))
    }
  }
}

/** Reads the session with its own token, which contains its id. Returns undefined if no node answers. */
async function readSession(
  environment: NodeJS.ProcessEnv,
): Promise<Watched | 'refused' | undefined> {
  const {
    ATELIER_TOKEN: token = '',
    ATELIER_ADDRESS: own = '',
    ATELIER_OTHER_ADDRESSES: others = '',
  } = environment
  for (const address of `${own} ${others}`.match(/\S+/g) ?? []) {
    const url = `${address}/api/v1/sessions/${token.split('.')[1]}`
    const response = await request(url, token).catch(() => undefined)
    if (response?.statusCode === 200) return (await json(response)) as Watched
    response?.destroy()
    if (response?.statusCode === 401) return 'refused'
  }
  return undefined
}

/** Avoids `fetch`, whose WebAssembly needs more address space than some clusters allow. */
async function request(url: string, token: string): Promise<IncomingMessage> {
  const isSecure = url.startsWith('https:')
  const { get } = await (isSecure ? import('node:https') : import('node:http'))
  const trust = isSecure && {
    secureContext: (await import('../../../system/trusted-certificates.ts')).trustedContext(),
  }
  const headers = { authorization: `Bearer ${token}` }
  return new Promise((resolve, reject) => {
    get(url, { ...trust, headers, signal: AbortSignal.timeout(CHECK_MS) }, resolve).on(
      'error',
      reject,
    )
  })
}
