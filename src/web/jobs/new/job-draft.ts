import type { ScheduleJson } from '../../../api/jobs/schedule-json.ts'
import type { JobKind, Notify } from '../../../jobs/workbench-job.ts'
import { kindOfFile } from '../../../jobs/requests/file-kinds.ts'
import { fullPath, pathProblem } from '../../files/home-paths.ts'
import { RESOURCE_FIELDS, type RequestedResources } from '../../resources/resource-draft.ts'
import { readSweep } from './sweep-draft.ts'
import { argumentsText, parseArguments } from './arguments.ts'
import type { WebhookFormat } from '../../../deliveries/webhooks/chat-message.ts'
import {
  notifyField,
  type ResultsEdit,
  resultsField,
  sendsNotebook,
} from '../../../jobs/requests/job-request.ts'
import { hasDocument } from '../../../jobs/requests/job-result.ts'

/** An environment variable in the form; values are never stored in the browser. */
export interface VariableDraft {
  /** Identifies the row. */
  readonly key: number
  readonly name: string
  readonly value: string
}

export interface JobDraft {
  readonly what: 'file' | 'command'
  readonly script: string
  /** The kind of the file, if its extension is unknown. */
  readonly kind: Exclude<JobKind, 'command'> | null
  /** The kernel of a notebook; empty for the one that it names. */
  readonly kernel: string
  readonly command: string
  readonly args: string
  readonly environment: readonly VariableDraft[]
  readonly workingDirectory: string
  readonly name: string
  readonly webhook: string
  readonly webhookFormat: WebhookFormat
  readonly mail: boolean
  /** The addresses that get the document, as they were typed. */
  readonly readers: string
  /** The files that they also get, one on each line. */
  readonly files: string
  readonly resultsFolder: string
  readonly html: NonNullable<ResultsEdit['html']> | null
  readonly keep: number | null
  readonly retries: number
  /** The lists of a sweep, one on each line. */
  readonly sweep: string
  /** The ids of the jobs and sweeps that must succeed first. */
  readonly after: readonly string[]
}

/** The request of an existing job or schedule, to fill the form with. */
export type KnownRequest = ScheduleJson['request'] & {
  readonly after?: readonly string[] | undefined
}

export interface JobBody extends RequestedResources {
  readonly script?: string
  readonly kind?: JobKind
  readonly kernel?: string
  readonly command?: string
  readonly name?: string
  readonly args: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
  readonly workingDirectory?: string
  readonly python?: string
  readonly r?: string
  readonly webhook?: string
  readonly notify?: Notify
  readonly results?: ResultsEdit | undefined
  readonly retries?: number
}

/** The fields of the form that can show a problem. */
export const JOB_FIELDS = [
  'script',
  'kind',
  'kernel',
  'command',
  'args',
  'environment',
  'workingDirectory',
  'python',
  'r',
  ...RESOURCE_FIELDS,
  'name',
  'webhook',
  'notify',
  'results',
  'sweep',
  'after',
] as const

export type JobField = (typeof JOB_FIELDS)[number]

export const EMPTY_DRAFT: JobDraft = {
  what: 'file',
  script: '',
  kind: null,
  kernel: '',
  command: '',
  args: '',
  environment: [],
  workingDirectory: '',
  name: '',
  webhook: '',
  webhookFormat: 'json',
  mail: false,
  readers: '',
  files: '',
  resultsFolder: '',
  html: null,
  keep: null,
  retries: 0,
  sweep: '',
  after: [],
}

/** Fills a form from an existing job. The API never returns environment values, so they are empty. */
export function draftLike(known: KnownRequest): JobDraft {
  const script = known.script ?? ''
  const { kind } = known
  return {
    what: known.command === null ? 'file' : 'command',
    script,
    kind: kind === 'command' || kindOfFile(script) === kind ? null : kind,
    kernel: known.kernel ?? '',
    command: known.command ?? '',
    args: argumentsText(known.args),
    environment: known.environmentNames.map((name, key) => ({ key, name, value: '' })),
    workingDirectory: known.workingDirectory ?? '',
    // The default name comes from the file, so it must follow a new file.
    name: known.name === baseName(script || known.command || '') ? '' : known.name,
    webhook: known.webhook ?? '',
    webhookFormat: known.notify?.webhookFormat ?? 'json',
    mail: known.notify?.mail ?? false,
    readers: known.notify?.documentTo?.join(', ') ?? '',
    files: known.notify?.files?.join('\n') ?? '',
    resultsFolder: known.results?.folder ?? '',
    html: known.results?.html ?? (sendsNotebook(known) ? 'none' : null),
    keep: known.results?.keep ?? null,
    retries: known.retries ?? 0,
    sweep: '',
    after: known.after ?? [],
  }
}

/** Returns a draft whose paths have the home folder in place of `~`. */
export function withFullPaths(draft: JobDraft, home: string | null): JobDraft {
  const { script, workingDirectory, resultsFolder, files } = draft
  return {
    ...draft,
    script: fullPath(script, home),
    workingDirectory: fullPath(workingDirectory, home),
    resultsFolder: fullPath(resultsFolder, home),
    files: files.replaceAll(/.+/g, (line) => fullPath(line, home)),
  }
}

/** Returns the kind of a job; null until it is known. */
export function kindOf(draft: Pick<JobDraft, 'what' | 'script' | 'kind'>): JobKind | null {
  if (draft.what === 'command') return 'command'
  return draft.kind ?? kindOfFile(draft.script.trim())
}

/** Returns a message for each invalid field; empty if the draft is valid. */
export function findProblems(draft: JobDraft): Partial<Record<JobField, string>> {
  const { what, script, command, args, environment, workingDirectory, webhook } = draft
  const problems: Partial<Record<JobField, string>> = {}
  if (what === 'file') {
    const wrongPath = pathProblem(script)
    if (script.trim() === '') problems.script = 'Choose a file or type its path.'
    else if (wrongPath !== undefined) problems.script = wrongPath
    else if (script.trim().endsWith('/')) problems.script = 'This is a folder. Choose a file.'
    else if (kindOf(draft) === null) problems.kind = 'Choose the file type.'
  } else if (command === '') problems.command = 'Choose a command.'
  const { problem } = parseArguments(args, hasDocument(kindOf(draft)))
  if (problem !== null) problems.args = problem
  const names = environment.map(({ name }) => name.trim())
  const wrong = environment.find(({ name, value }) => !isName(name.trim()) && name + value !== '')
  const double = names.find((name, n) => name !== '' && names.indexOf(name) !== n)
  if (wrong !== undefined) {
    problems.environment = `“${wrong.name}” is not a valid name. Use letters, digits and _, and do not start with a digit.`
  } else if (double !== undefined) problems.environment = `${double} is set twice.`
  const wrongFolder = pathProblem(workingDirectory)
  if (wrongFolder !== undefined) problems.workingDirectory = wrongFolder
  const wrongResults = pathProblem(resultsOf(draft).folder ?? '')
  if (wrongResults !== undefined) problems.results = wrongResults
  if (webhook.trim() !== '' && !/^https?:\/\/[^\s/]/i.test(webhook.trim())) {
    problems.webhook = 'Enter a URL that starts with https:// or http://.'
  }
  const { problem: wrongSweep } = readSweep(draft.sweep)
  if (wrongSweep !== undefined) problems.sweep = wrongSweep
  return problems
}

export function toBody(
  draft: JobDraft,
  chosen: {
    readonly python: string | null
    readonly r: string | null
    readonly resources: RequestedResources
  },
): JobBody {
  const { what, script, kind, command, args, environment } = draft
  const isFile = what === 'file'
  const results = resultsOf(draft)
  return {
    ...(isFile ? { script: script.trim(), ...(kind !== null && { kind }) } : { command }),
    args: parseArguments(args, hasDocument(kindOf(draft))).args,
    environment: Object.fromEntries(
      environment
        .filter(({ name }) => name.trim() !== '')
        .map(({ name, value }) => [name.trim(), value]),
    ),
    ...filled({
      name: draft.name.trim(),
      workingDirectory: draft.workingDirectory.trim(),
      webhook: draft.webhook.trim(),
      kernel: kindOf(draft) === 'notebook' ? draft.kernel : '',
      python: chosen.python ?? '',
      r: chosen.r ?? '',
    }),
    ...(draft.retries > 0 && { retries: draft.retries }),
    ...notifyField(notifyOf(draft)),
    ...(results.html === 'none' ? { results } : resultsField(results)),
    ...chosen.resources,
  }
}

function resultsOf(draft: JobDraft): ResultsEdit {
  const kind = kindOf(draft)
  const { resultsFolder, html, keep } = hasDocument(kind) ? draft : EMPTY_DRAFT
  return { folder: resultsFolder.trim() || null, html: kind === 'notebook' ? html : null, keep }
}

function notifyOf({ mail, readers, files, webhook, webhookFormat }: JobDraft): Notify {
  return {
    mail,
    documentTo: readers.match(/[^\s,;]+/g) ?? [],
    files: files
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean),
    webhookFormat: webhook.trim() === '' ? 'json' : webhookFormat,
  }
}

/** Changes to the request of a schedule: null removes a field, and missing fields stay as they are. */
export type JobChanges = Omit<
  { readonly [K in keyof JobBody]: JobBody[K] | null },
  'name' | 'environment'
> & { readonly name: string; readonly environment: Readonly<Record<string, string | null>> }

/**
 * Builds the changes that make the request of a schedule match the draft. Existing variables without a typed value keep
 * their value, which the API never returns.
 */
export function toChanges(
  draft: JobDraft,
  known: Pick<KnownRequest, 'environmentNames' | 'kernel' | 'notify' | 'results' | 'retries'>,
  chosen: Parameters<typeof toBody>[1],
): JobChanges {
  const { environment = {}, name = '', ...body } = toBody(draft, chosen)
  const gone = known.environmentNames.filter((name) => !(name in environment))
  const typed = Object.entries(environment).filter(
    ([name, value]) => value !== '' || !known.environmentNames.includes(name),
  )
  return {
    name,
    script: null,
    command: null,
    kind: kindOf(draft),
    workingDirectory: null,
    python: null,
    r: null,
    cluster: null,
    profile: null,
    options: null,
    ...(known.kernel !== undefined && { kernel: null }),
    webhook: null,
    ...(known.retries !== undefined && { retries: 0 }),
    ...body,
    ...(known.notify && { notify: notifyOf(draft) }),
    ...((known.results ?? known.notify?.documentTo) && { results: resultsOf(draft) }),
    environment: Object.fromEntries([...gone.map((name) => [name, null] as const), ...typed]),
  }
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

export function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}

function isName(name: string): boolean {
  return /^[A-Za-z_][A-Za-z0-9_]*$/.test(name)
}

function filled<K extends string>(fields: Readonly<Record<K, string>>): Partial<Record<K, string>> {
  const entries = Object.entries<string>(fields).filter(([, value]) => value !== '')
  return Object.fromEntries(entries) as Partial<Record<K, string>>
}
