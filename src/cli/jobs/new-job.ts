import { readFile, stat } from 'node:fs/promises'
import { cwd } from 'node:process'
import { kindOfFile } from '../../jobs/requests/file-kinds.ts'
import { bytesToRead, textToRun } from '../../jobs/requests/submitted-text.ts'
import type { JobKind } from '../../jobs/workbench-job.ts'
import type { ApiClient } from '../client/api-client.ts'
import { connect, isInSession, loginInUse, namedAtelier } from '../client/connect.ts'
import type { CliContext } from '../context.ts'
import { type JobArguments, type NewJobOptions, toJobBody } from './job-body.ts'
import { checkFolder, checkTakenOptions } from './lost-words.ts'
import { fetchPreview, NO_PREVIEW } from './program-notes.ts'
import { activatedVariables, fetchParentChoices, inheritedOptions } from './session-programs.ts'

/** The request for a job or schedule, with the client that sends it. */
interface NewJob {
  readonly api: ApiClient
  readonly body: ReturnType<typeof toJobBody>
  /** The text of its file, if that is certainly the file on the server. */
  readonly textBase64: string | undefined
}

/**
 * Turns a command line into a request. Throws a CommandFailure if the job would not get what these words mean by hand.
 * The `values` of a sweep count as arguments.
 */
export async function prepareJob(
  context: CliContext,
  wanted: JobArguments<NewJobOptions>,
  values: readonly string[] = [],
): Promise<NewJob> {
  const { options, words, file = '' } = wanted
  const plain = toJobBody(context, wanted)
  const { script } = plain
  const kind = options.kind ?? kindOfFile(script ?? '')
  const hasLogin = loginInUse(context, options) !== undefined
  const content = script && kind && !hasLogin ? await readContent(script, kind) : undefined
  const text = content?.toString() ?? ''
  const usesLocalServer = !hasLogin && namedAtelier(context.environment) === undefined
  // The arguments of a document are parameters, so its text names no options.
  const isScript = kind !== 'notebook' && kind !== 'report'
  const notes = [
    checkTakenOptions({ words, file }, { text: isScript ? text : undefined, usesLocalServer }),
    // Quarto and knitr always run in the folder of the document.
    script && !hasLogin && options.workdir === undefined && kind !== 'report'
      ? checkFolder(script, [...plain.args, ...new Set(values)], cwd())
      : undefined,
  ]
  for (const note of notes) if (note) context.stderr.write(`atelier: ${note}\n`)
  const api = await connect(context, options)
  if (!script || !isInSession(context, options)) return { api, body: plain, textBase64: undefined }
  return {
    api,
    body:
      options.inherit === false ? plain : await withInherited(context, api, wanted, { kind, text }),
    textBase64: content && kind ? textToRun(kind, content)?.toString('base64') : undefined,
  }
}

/** Returns the request with the programs of the session or job in which this command runs. */
async function withInherited(
  context: CliContext,
  api: ApiClient,
  wanted: JobArguments<NewJobOptions>,
  file: { readonly kind: JobKind | null; readonly text: string },
): Promise<NewJob['body']> {
  const token = context.environment['ATELIER_TOKEN']
  const activated = activatedVariables(context.environment)
  const bodyWith = (options: NewJobOptions) =>
    toJobBody(context, { ...wanted, options: { ...wanted.options, ...options } })
  const env = activated ? { env: [...activated, ...(wanted.options.env ?? [])] } : {}
  const parent = { ...(await fetchParentChoices(api, token)), ...(activated && { python: null }) }
  const hasPrograms = (parent.python ?? parent.r) != null && parent.options?.image == null
  const preview = hasPrograms ? await fetchPreview(api, bodyWith(env)) : NO_PREVIEW
  const inherited = inheritedOptions(parent, wanted.options, { ...file, preview })
  return bodyWith({ ...inherited, ...wanted.options, ...env })
}

/** Returns undefined if the file is too large or cannot be read. The server then tries itself. */
async function readContent(path: string, kind: JobKind): Promise<Buffer | undefined> {
  try {
    const stats = await stat(path)
    return stats.isFile() && stats.size < bytesToRead(kind) ? await readFile(path) : undefined
  } catch {
    return undefined
  }
}
