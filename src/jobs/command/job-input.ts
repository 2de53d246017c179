import { dirname } from 'node:path'
import { namedFiles } from '../../ides/runtime/named-files.ts'
import { OWN_RUNTIME } from '../../ides/runtime/own-runtime.ts'
import {
  fromRuntime,
  programText,
  type ShellValues,
  withValues,
} from '../../system/program-text.ts'
import { shellQuote } from '../../system/shell-quote.ts'
import type { JobKind } from '../workbench-job.ts'

// A job gets its files, values and text on standard input. Every plugin passes that on, and all accounts can read arguments.

/** The sh script that runs `jobInput`. That never returns, so a job whose input is lost cannot succeed. */
export const READ_INPUT =
  'eval "$(PATH=$PATH:/usr/bin:/bin cat)"; echo "atelier: The cluster gave this job no standard input." >&2; exit 126'

const UNPACK = programText(new URL('../scripts/unpack-runtime.sh', import.meta.url))
const RUNTIME = JSON.parse(OWN_RUNTIME.archive.toString()) as Readonly<Record<string, string>>

/** Returns the program that writes the files for a kind of job, and runs them. `text` is the submitted text, if there is one. */
export function jobInput(kind: JobKind, values: ShellValues, text: Buffer | undefined): string {
  const start = `jobs/scripts/${kind}-job.sh`
  const files = { ...jobFiles(start), values: withValues('', values) }
  const folders = new Set(Object.keys(files).map(dirname))
  const writes = Object.entries(files).map(
    ([path, content]) => `printf %s ${shellQuote(content)} >${path}`,
  )
  const textValues = {
    GIVEN_HAS_TEXT: text ? 'yes' : '',
    GIVEN_TEXT: text?.toString('base64') ?? '',
  }
  // The braces make the shell refuse an input that is cut off.
  return [
    '{\natelier_write_files() {\n',
    [`mkdir -p ${[...folders].join(' ')}`, ...writes].join(' &&\n'),
    '\n}\n',
    withValues(UNPACK, textValues),
    fromRuntime('values'),
    fromRuntime(start),
    'exit\n}\n',
  ].join('')
}

/** Returns the program `start` of the runtime and all files that it needs, by their paths. */
export function jobFiles(start: string): Readonly<Record<string, string>> {
  const files: Record<string, string> = {}
  // The loop adds paths to this set while it runs.
  const paths = new Set([start])
  for (const path of paths) {
    files[path] = RUNTIME[path] as string
    for (const named of namedFiles(files[path])) paths.add(named)
  }
  return files
}
