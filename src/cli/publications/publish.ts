import { resolve } from 'node:path'
import type { PublicationJson } from '../../api/publications/publication-json.ts'
import {
  choiceWords,
  copyWords,
  kindWords,
  readerWords,
} from '../../api/publications/publication-words.ts'
import type { PreviewJson } from '../../api/publications/publish.ts'
import type { PublishedJson } from '../../api/publications/published.ts'
import { EVERYBODY } from '../../publications/audience.ts'
import type { ApiClient } from '../client/api-client.ts'
import { connect } from '../client/connect.ts'
import { findWork } from '../client/find-work.ts'
import { jobClients } from '../client/job-clients.ts'
import type { LocalOptions } from '../client/local-server.ts'
import { Outage } from '../client/outage.ts'
import { pollUntil } from '../client/own-jobs.ts'
import { OwnPublications } from '../client/own-publications.ts'
import { OwnSchedules } from '../client/own-schedules.ts'
import type { CliContext } from '../context.ts'
import type { JsonOption } from '../describe.ts'
import { CommandFailure } from '../failure.ts'
import { type ResourceFlags, toResourceFields } from '../options/resource-flags.ts'
import { print } from '../print.ts'
import { publicUrl } from './public-url.ts'

/** A large folder takes minutes to copy. */
export const PUBLISH_MS = 600_000
const POLL_MS = 200
const PATH_FLAGS = ['framework', 'command', 'live', 'secret', 'python', 'r', 'dryRun'] as const

export interface ReaderOptions {
  readonly to?: readonly string[]
  readonly everybody?: boolean
  readonly private?: boolean
}

export interface PublishOptions extends LocalOptions, JsonOption, ReaderOptions, ResourceFlags {
  readonly name?: string
  readonly code?: boolean
  readonly framework?: string
  readonly command?: string
  readonly live?: readonly string[] | false
  readonly secret?: readonly string[] | false
  readonly python?: string
  readonly r?: string
  readonly job?: string
  readonly onlyResult?: boolean
  readonly schedule?: string
  readonly dryRun?: boolean
}

/** Returns the readers of a request; undefined to keep the present ones. */
export function toReaders({
  to,
  everybody,
  private: isPrivate,
}: ReaderOptions): readonly string[] | undefined {
  if (isPrivate) return []
  return everybody ? [EVERYBODY] : to
}

/** `atelier publish` */
export async function publish(
  context: CliContext,
  path: string | undefined,
  options: PublishOptions,
): Promise<void> {
  const { name, code: showsCode, job, onlyResult, schedule } = options
  if ([path, job, schedule].filter((source) => source !== undefined).length !== 1)
    throw new CommandFailure(
      'USAGE',
      'Name one thing to publish: a file or folder, --job or --schedule.',
    )
  if (onlyResult && job === undefined)
    throw new CommandFailure('USAGE', '--only-result needs --job.')
  const resources = toResourceFields(options)
  if (
    path === undefined &&
    (PATH_FLAGS.some((flag) => options[flag] !== undefined) || Object.keys(resources).length > 0)
  )
    throw new CommandFailure(
      'USAGE',
      'A job or schedule takes only a name, readers, --code and --only-result.',
    )
  const client = (await connect(context, options)).waitingUpTo(PUBLISH_MS)
  const target = { name, readers: toReaders(options), showsCode }
  const send = async (route: string, fields: object) =>
    report(
      context,
      client,
      options,
      (await client.request('POST', `/api/v1${route}`, { ...target, ...fields })) as PublishedJson,
    )
  if (schedule !== undefined)
    return send(`/schedules/${(await new OwnSchedules({ client }).find(schedule)).id}/publish`, {})
  if (path === undefined) {
    const [work] = await findWork(jobClients(client), [job ?? ''])
    if (work?.kind !== 'job')
      throw new CommandFailure('USAGE', `${job} is a sweep. Name one of its jobs.`)
    return send(`/jobs/${work.id}/publish`, { onlyResult })
  }
  const { framework, command, live, secret, python, r } = options
  const fields = {
    path: resolve(path),
    framework,
    command,
    python,
    r,
    ...resources,
    live: live === false ? [] : live,
    secrets: secret === false ? [] : secret,
  }
  const preview = await new OwnPublications({ client }).call<PreviewJson>('POST', '/preview', {
    ...target,
    ...fields,
  })
  const words = [
    `${kindWords(preview.form, preview.framework)} ${preview.name}.`,
    ...copyWords(preview),
  ]
  if (options.dryRun) {
    const rest =
      preview.fileCount > preview.files.length
        ? [`and ${preview.fileCount - preview.files.length} more`]
        : []
    const lines = [
      ...words,
      ...preview.warnings,
      ...(preview.conflict ? [preview.conflict] : []),
      '',
      ...preview.files,
      ...rest,
    ]
    return print(context, options, { text: lines.map(printable).join('\n'), json: preview })
  }
  if (preview.conflict === null) context.stderr.write(`${printable(words.join(' '))}\n`)
  return send('/publications', fields)
}

/** Waits until a new version of an app has taken over or failed, and prints the address. */
export async function report(
  context: CliContext,
  client: ApiClient,
  options: LocalOptions & JsonOption,
  { publication: first, version, warnings }: PublishedJson,
): Promise<void> {
  const { stderr } = context
  for (const warning of warnings) stderr.write(`atelier: ${printable(warning)}\n`)
  const isSettled = ({ managed }: PublicationJson) =>
    version === null || managed?.next?.id !== version
  if (!isSettled(first)) stderr.write('Starting the app…\n')
  const read = () => new OwnPublications({ client }).call<PublicationJson>('GET', `/${first.id}`)
  const publication = isSettled(first)
    ? first
    : await pollUntil(
        read,
        isSettled,
        { outage: new Outage(context), signal: context.stopSignal() },
        POLL_MS,
      )
  const { current, managed, closed } = publication
  if (version !== null && current?.id !== version) {
    const { message = 'Another version has replaced this one.', log } = managed?.problem ?? {}
    if (log) stderr.write(`${log.trimEnd()}\n`)
    throw new CommandFailure(
      'FAILED',
      current === null ? message : `${message} Readers keep version ${current.number}.`,
    )
  }
  const what =
    current === null
      ? 'No version yet'
      : `Version ${current.number} (${printable(choiceWords(current))})`
  stderr.write(
    `${what}. Readers: ${printable(readerWords(managed?.readers ?? []))}.${closed === null ? '' : ` ${closed}`}\n`,
  )
  print(context, options, {
    text: publicUrl(context, client, options, publication),
    json: publication,
  })
}

/** File names come from other users too, so control characters must not reach the terminal. */
export function printable(text: string): string {
  return text.replaceAll(/\p{Cc}/gu, '?')
}
