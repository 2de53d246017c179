import { basename, dirname, join } from 'node:path'
import {
  type EnvironmentContext,
  environmentValues,
  repositoryValues,
  rscriptOf,
} from '../../environments/environment-values.ts'
import type { ChosenVersions } from '../../environments/language-version.ts'
import type { Program } from '../../ides/ide.ts'
import { HARMLESS_SCRIPT, OUTSIDE_SCRIPT } from '../../system/formats/outside-scripts.ts'
import { type ShellValues, shellWords } from '../../system/program-text.ts'
import { HEAD_BYTES } from '../batch/directives.ts'
import { resultLabel } from '../groups/sweep-values.ts'
import type { JobRequest, WorkbenchJob } from '../workbench-job.ts'
import { programsFile, programsMark } from './job-programs.ts'

export type CommandedJob = JobRequest &
  Pick<WorkbenchJob, 'id'> &
  Partial<
    Pick<
      WorkbenchJob,
      'schedule' | 'createdAt' | 'batch' | 'textDigest' | 'imageDigest' | 'sweepRow'
    >
  >

/** What the values of a job depend on besides its row. */
export interface ValuesContext extends EnvironmentContext {
  /** Home directory of the user. */
  readonly home: string
  readonly versions: ChosenVersions
  /** The ids of the schedule's jobs whose results must stay for a mail. */
  readonly unmailed?: readonly string[] | undefined
  /** Node and Atelier's program, for the command `atelier`; undefined if the job's host may lack them. */
  readonly access?:
    | { readonly program: { readonly node: string; readonly script: string } }
    | undefined
  /** For notebooks only. */
  readonly jupyter?: Pick<Program, 'words' | 'binDirectory'>
}

/** Returns the variables that the programs in scripts/ read. */
export function jobValues(job: CommandedJob, context: ValuesContext): ShellValues {
  const { id, createdAt } = job
  const { python, r } = context.versions
  return {
    ...environmentValues(context),
    ...repositoryValues(context),
    ...scheduleValues(job, context),
    ...batchValues(job),
    ...resultValues(job, context),
    ...jupyterValues(context),
    GIVEN_JOB: id,
    GIVEN_KIND: job.kind,
    GIVEN_KERNEL: job.kernel ?? '',
    GIVEN_HAS_IMAGE: flag(job.options?.image != null),
    GIVEN_NODE: context.access?.program.node ?? '',
    GIVEN_MAIN: context.access?.program.script ?? '',
    GIVEN_SUBMITTED_MS: String(createdAt?.getTime() ?? ''),
    GIVEN_RECORD: createdAt ? programsFile(context.home, createdAt) : '',
    GIVEN_RECORD_MARK: programsMark(id),
    GIVEN_PYTHON_LABEL: python?.label ?? '',
    GIVEN_R_LABEL: r?.label ?? '',
    GIVEN_RSCRIPT: r ? rscriptOf(r) : '',
  }
}

function scheduleValues(job: CommandedJob, { versions }: ValuesContext): ShellValues {
  const { schedule, keptEnvironment } = job
  const isScheduled = schedule != null
  // A schedule keeps an environment of the server, which means nothing in an image.
  const isOnServer = job.imageDigest === undefined
  const hasNoPython = versions.python === undefined && keptEnvironment === undefined
  return {
    GIVEN_SCHEDULE: schedule ?? '',
    GIVEN_KEPT_ENVIRONMENT: isOnServer ? (keptEnvironment ?? '') : '',
    // See released-environment.sh.
    GIVEN_RELEASED_RULE: flag(isScheduled && isOnServer && hasNoPython),
    GIVEN_IGNORES_FIRST_LINE: flag(isScheduled && job.followsFirstLine !== true),
    GIVEN_RENEW_COMMAND: isScheduled
      ? `atelier schedule edit ${schedule} --python default`
      : 'atelier job submit FILE',
  }
}

function batchValues({ batch }: CommandedJob): ShellValues {
  const files = batch?.applied?.files
  return {
    GIVEN_DIRECTIVES: batch?.isUnread ? 'unread' : (batch?.applied?.digest ?? ''),
    GIVEN_HEAD_BYTES: String(HEAD_BYTES),
    GIVEN_INPUT: files?.input ?? '',
    GIVEN_OUTPUT: files?.output ?? '',
    GIVEN_ERROR: files?.error ?? '',
    GIVEN_APPEND: flag(files?.append),
  }
}

function resultValues(job: CommandedJob, { unmailed = [] }: ValuesContext): ShellValues {
  const { results, notify } = job
  return {
    // `findDocument` knows a result by the id at the end of its name.
    GIVEN_RESULT_MARK: job.sweepRow ? `${resultLabel(job.sweepRow.values)}.${job.id}` : job.id,
    GIVEN_RESULTS_FOLDER: results?.folder ?? '',
    GIVEN_HTML: results?.html ?? '',
    GIVEN_HAS_READERS: flag(notify?.documentTo !== undefined),
    GIVEN_PATTERNS: shellWords(notify?.files ?? []),
    GIVEN_OUTSIDE_SCRIPT: OUTSIDE_SCRIPT,
    GIVEN_HARMLESS_SCRIPT: HARMLESS_SCRIPT,
    GIVEN_KEEP: job.schedule == null ? '' : String(results?.keep ?? ''),
    GIVEN_UNMAILED: unmailed.join(' '),
    // These names sort by time.
    GIVEN_RUN: `${job.createdAt?.getTime() ?? 0}-${job.id}`,
  }
}

function jupyterValues({ jupyter }: ValuesContext): ShellValues {
  if (jupyter === undefined) return {}
  const { words, binDirectory } = jupyter
  return {
    // An update may remove the build in `words` while the job waits.
    GIVEN_JUPYTER: join(binDirectory ?? dirname(words[0]), basename(words[0])),
    GIVEN_JUPYTER_PYTHON: binDirectory === null ? '' : join(binDirectory, 'python3'),
  }
}

function flag(isSet: boolean | undefined): string {
  return isSet ? 'yes' : ''
}
