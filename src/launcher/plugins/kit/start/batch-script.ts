import { programText, withValues } from '../../../../system/program-text.ts'
import { shellQuote } from '../../../../system/shell-quote.ts'
import { invalidRequest } from '../../../service/plugin-error.ts'
import type { SubmittedJob } from '../../../service/plugin-requests.ts'
import type { ScriptOptions } from '../batch-system.ts'
import { type StartOptions, startValues, variableEntry } from './start-script.ts'

const BATCH_JOB = programText(new URL('batch-job.sh', import.meta.url))

/** The exit code of a job's script that has no permit to begin. */
export const NO_PERMIT = 125

/** Compute nodes load modules from file servers that many jobs use at once. */
const LOGIN_SECONDS = 300

/** What the script of a job needs in addition to the submission. */
export interface BatchScriptOptions extends ScriptOptions, Pick<StartOptions, 'umask'> {
  /** The job's folder in the home directory, and the name of the permit in it. */
  readonly folder: string
  readonly permit: string
  /** The variable in which the job finds its id in the batch system, such as `JOB_ID`. */
  readonly idVariable: string | undefined
  /** The home directory, which is also the default working directory. */
  readonly home: string
  /** The words to run, with a wrapper such as a container before the submitted program. */
  readonly program: readonly string[]
  /** Whether the job writes its resource usage to its folder. */
  readonly isMeasured?: boolean
}

/** The file in a job's folder that has its variables. They are not in its script, which a batch system may store for years. */
export const VARIABLES_FILE = 'submission.variables'

/** Returns the content of VARIABLES_FILE. Throws a PluginError for variables that a shell cannot export. */
export function batchVariables({ environment }: Pick<SubmittedJob, 'environment'>): string {
  const entries = environment
    .filter(({ name }) => name !== 'ATELIER_DIRECTORY')
    .map(({ name, value }) => shellQuote(variableEntry(name, value)))
  return `ATELIER_VARIABLES=(${entries.join(' ')})\n`
}

/**
 * Returns the bash script that a batch system runs for a job. It contains the job's input, so it must not become an
 * argument. Throws a PluginError for values that a script cannot contain.
 */
export function batchScript(
  job: Pick<SubmittedJob, 'stdin' | 'workingDirectory'>,
  options: BatchScriptOptions,
): string {
  const { folder, permit, idVariable, home, program, umask, setup, runVariables } = options
  const values = {
    GIVEN_FOLDER: folder,
    GIVEN_PERMIT: permit,
    GIVEN_NO_PERMIT: String(NO_PERMIT),
    GIVEN_ID_VARIABLE: runVariables?.id ?? idVariable ?? '',
    GIVEN_TASK_VARIABLE: runVariables?.task ?? '',
    GIVEN_ROUND_VARIABLE: runVariables?.round ?? '',
    GIVEN_HOME: home,
    GIVEN_DIRECTORY: job.workingDirectory || home,
    GIVEN_COMMAND: program,
    GIVEN_VARIABLES_FILE: `${folder}/${VARIABLES_FILE}`,
    GIVEN_INPUT: job.stdin,
    GIVEN_PRELUDE: options.prelude ?? '',
    GIVEN_COMPANION: options.companion ?? '',
    GIVEN_END_CAUSE: options.endCause ?? '',
    GIVEN_POLLS_FOR_STOP: options.pollsForStop ? 'yes' : '',
    GIVEN_IS_MEASURED: options.isMeasured ? 'yes' : '',
    GIVEN_RESERVED_CODES: (options.reservedExitCodes ?? []).join(' '),
    ...startValues({ umask, setup, loginSeconds: LOGIN_SECONDS }),
  }
  return withValues(BATCH_JOB, values, quoteForBatch)
}

/**
 * Quotes a text for bash, which gets exactly this text. It escapes carriage returns, which sbatch refuses. No line begins
 * with `#`, because batch systems read options from such lines. Throws a PluginError for a text with a zero byte.
 */
export function quoteForBatch(text: string): string {
  if (text.includes('\0')) {
    throw invalidRequest('The job contains a zero byte.')
  }
  return shellQuote(text)
    .replaceAll('\r', () => `'$'\\r''`)
    .replaceAll('\n#', `\n''#`)
}
