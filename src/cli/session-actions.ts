import { cwd } from 'node:process'
import type { Command } from 'commander'
import type { StartJson } from '../api/sessions/session-json.ts'
import { IDE_NAMES, isBuiltIn } from '../config/ide-names.ts'
import type { FieldValues } from '../ides/apps/field-values.ts'
import { describeCause } from '../sessions/idle/busy-cause.ts'
import { openingPath } from '../sessions/web-apps/app-address.ts'
import { formatTime } from '../system/formats/format-time.ts'
import { ownCommand } from '../system/own-command.ts'
import { connect, loginInUse } from './client/connect.ts'
import { localAddressOf, type LocalOptions } from './client/local-server.ts'
import { browserAddress } from './client/browser-address.ts'
import type { CliContext } from './context.ts'
import type { JsonOption } from './describe.ts'
import { CommandFailure } from './failure.ts'
import { absolutePath, clusterText, factLines, maintenanceText, mib } from './jobs/job-texts.ts'
import { formatShortLeft } from '../system/formats/format-duration.ts'
import { OwnSessions, type OwnSession } from './client/own-sessions.ts'
import { print, textTable } from './print.ts'
import { toResourceFields, type ResourceFlags } from './options/resource-flags.ts'

export type Options = LocalOptions & JsonOption

interface WaitOptions {
  readonly wait?: boolean
}

export interface StartOptions
  extends
    Omit<StartJson, 'ide' | 'fields' | 'profile' | 'cluster' | 'options'>,
    ResourceFlags,
    WaitOptions {
  readonly field?: FieldValues
}

export interface RestartOptions extends WaitOptions {
  readonly profile?: string
}

export interface KeepOptions {
  readonly until?: Date
  readonly for?: number
  readonly longer: boolean
}

export interface StopOptions {
  readonly force?: boolean
  readonly reason?: string
  readonly ofUser?: string
}

export async function listSessions(context: CliContext, options: Options): Promise<void> {
  const items = await (await ownSessions(context, options)).list()
  const hasIds = items.some(({ clusterJobId }) => clusterJobId !== undefined)
  const hasImages = items.some((session) => session.options?.image != null)
  const headings = ['ID', 'NAME', 'IDE', 'STATE', 'SINCE', 'STOPS IN']
  if (hasIds) headings.push('CLUSTER')
  if (hasImages) headings.push('IMAGE')
  const rows = items.map((session) => [
    session.id,
    session.name ?? '',
    session.ide,
    session.state,
    formatTime(session.stateAt),
    stopsIn(session),
    ...(hasIds ? [clusterText(session)] : []),
    ...(hasImages ? [session.options?.image ?? ''] : []),
    `${maintenanceText(session)} ${session.waitsFor ?? session.reason ?? ''}`.trim(),
  ])
  const text =
    rows.length === 0
      ? `You have no sessions. Start one with: ${ownCommand('session start jupyterlab')}`
      : textTable([...headings, 'REASON'], rows)
  print(context, options, { text, json: { items } })
}

export async function showSession(
  context: CliContext,
  wanted: string,
  options: Options,
): Promise<void> {
  const session = await (await ownSessions(context, options)).find(wanted)
  const { keptActive, memoryBytes, limits, startedAt, lastUsedAt, keepUntil } = session
  const limit = limits?.memoryBytes == null ? '' : ` of ${mib(limits.memoryBytes)}`
  const text = factLines([
    ['Id', session.id],
    ['Name', session.name],
    ['IDE', session.ide],
    ['State', `${session.state} since ${formatTime(session.stateAt)}`],
    ['Reason', session.waitsFor ?? session.reason],
    [
      'Active',
      keptActive &&
        `kept active by ${describeCause(keptActive)} since ${formatTime(keptActive.since)}`,
    ],
    ['Last used', lastUsedAt && formatTime(lastUsedAt)],
    ['Stops in', stopsIn(session)],
    ['Kept until', keepUntil && formatTime(keepUntil)],
    ['Note', maintenanceText(session)],
    ['Folder', session.folder],
    ['Cluster', clusterText(session)],
    ['Profile', session.profile],
    ['Image', session.options?.image],
    ['Memory', memoryBytes == null ? null : `${mib(memoryBytes)}${limit} MiB`],
    ['Node', session.node],
    ['Host', session.host],
    ['Started', startedAt && formatTime(startedAt)],
  ])
  print(context, options, { text, json: session })
}

/** Returns the time until the session is stopped or reaches its time limit or a maintenance, whichever is first. */
function stopsIn({ stopsAt, endsAt, maintenance }: OwnSession): string {
  const times = [stopsAt, endsAt, maintenance?.at].flatMap((time) =>
    time == null ? [] : Date.parse(time),
  )
  return times.length === 0 ? '' : formatShortLeft(Math.min(...times) - Date.now())
}

export async function startSession(
  context: CliContext,
  ide: string,
  options: Options & StartOptions,
  command: Pick<Command, 'error'>,
): Promise<void> {
  const sessions = await ownSessions(context, options)
  const names = [...IDE_NAMES, ...(isBuiltIn(ide) ? [] : await sessions.appNames())]
  if (!names.includes(ide))
    command.error(`'${ide}' is not a valid ide. Allowed choices are ${names.join(', ')}.`)
  const folder =
    options.folder && absolutePath(options.folder, loginInUse(context, options) ? undefined : cwd())
  const started = await sessions.start({
    ...toStartRequest(ide, options),
    ...(folder && { folder }),
  })
  await printStarted(context, options, { sessions, started })
}

export function toStartRequest(ide: string, options: StartOptions): StartJson {
  const { name, python, r, node, field: fields } = options
  const chosen = Object.entries({ name, python, r, node, fields }).filter(([, value]) => value)
  return { ide, ...Object.fromEntries(chosen), ...toResourceFields(options) }
}

export async function restartSession(
  context: CliContext,
  wanted: string,
  options: Options & RestartOptions,
): Promise<void> {
  const sessions = await ownSessions(context, options)
  const session = await sessions.find(wanted)
  const started = await (options.profile === undefined
    ? sessions.restart(session)
    : sessions.restartWith(session, options.profile, context.stopSignal()))
  await printStarted(context, options, { sessions, started })
}

async function printStarted(
  context: CliContext,
  options: Options & WaitOptions,
  { sessions, started }: { readonly sessions: OwnSessions; readonly started: OwnSession },
): Promise<void> {
  const session = options.wait ? await sessions.started(started, context.stopSignal()) : started
  if (session.maintenance) context.stderr.write(`${maintenanceText(session)}\n`)
  if (session.state === 'Active' && session.reason) context.stderr.write(`${session.reason}\n`)
  print(context, options, { text: `${session.id}  ${session.state}`, json: session })
}

export async function openSession(
  context: CliContext,
  wanted: string,
  options: Options,
): Promise<void> {
  const session = await (await ownSessions(context, options)).find(wanted)
  const base = browserAddress(context, options)
  // An API token cannot create a sign-in link, so that a leaked token opens no session.
  const url =
    base === undefined
      ? await localAddressOf(context, options, session)
      : new URL(session.url, base).href
  print(context, options, { text: url, json: { url } })
}

export async function keepSession(
  context: CliContext,
  wanted: string,
  options: Options & KeepOptions,
): Promise<void> {
  const until = keepUntil(options)
  const sessions = await ownSessions(context, options)
  const kept: OwnSession = await sessions.keep(await sessions.find(wanted), until)
  const how = until === null ? 'stops at its normal limits' : `kept until ${formatTime(until)}`
  print(context, options, { text: `${kept.id}  ${how}`, json: kept })
}

function keepUntil({ until, for: duration, longer }: KeepOptions): Date | null {
  if (!longer) return null
  if (until !== undefined) return until
  if (duration !== undefined) return new Date(Date.now() + duration)
  throw new CommandFailure('USAGE', 'Use --until 18:00, --for 4h or --no-longer.')
}

export async function stopSession(
  context: CliContext,
  wanted: string,
  options: Options & StopOptions,
): Promise<void> {
  const sessions = await ownSessions(context, options)
  const session = await sessions.find(wanted, options.ofUser)
  const { force = false, reason } = options
  const stopped = await sessions.stop(session, { force, reason })
  print(context, options, { text: `${session.id}  ${stopped.state}`, json: stopped })
}

export async function removeSession(
  context: CliContext,
  wanted: string,
  options: Options & Pick<StopOptions, 'ofUser'>,
): Promise<void> {
  const sessions = await ownSessions(context, options)
  const session = await sessions.find(wanted, options.ofUser)
  await sessions.remove(session)
  print(context, options, { text: `${session.id}  removed`, json: { id: session.id, state: null } })
}

export async function showPorts(
  context: CliContext,
  wanted: string,
  options: Options,
): Promise<void> {
  const sessions = await ownSessions(context, options)
  const session = await sessions.find(wanted)
  const items = await sessions.ports(session)
  const base = browserAddress(context, options)
  const rows = items.map(({ port, process, title = process }) => {
    const path = openingPath({ id: session.id, port })
    return [String(port), title, base === undefined ? path : new URL(path, base).href]
  })
  const text =
    rows.length === 0
      ? 'This session has no web apps. Start one in the session that listens on 127.0.0.1.'
      : textTable(['PORT', 'PROGRAM', 'ADDRESS'], rows)
  print(context, options, { text, json: { items } })
}

async function ownSessions(context: CliContext, options: Options): Promise<OwnSessions> {
  return new OwnSessions({ client: await connect(context, options) })
}
