import { basename, dirname, join } from 'node:path'
import {
  type EnvironmentContext,
  environmentValues,
  repositoryValues,
  rscriptOf,
} from '../../environments/environment-values.ts'
import type { Program } from '../../ides/ide.ts'
import { HARMLESS_SCRIPT, OUTSIDE_SCRIPT } from '../../system/formats/outside-scripts.ts'
import { programText, type ShellValues, withValues } from '../../system/program-text.ts'
import { HEAD_BYTES } from '../batch/directives.ts'
import type { BatchFiles, JobBatch } from '../batch/job-batch.ts'
import type { Results } from '../workbench-job.ts'

const SCRIPTS = {
  r: programText(new URL('../scripts/r-job.sh', import.meta.url)),
  python: programText(new URL('../scripts/python-job.sh', import.meta.url)),
  report: programText(new URL('../scripts/report-job.sh', import.meta.url)),
  shell: programText(new URL('../scripts/shell-job.sh', import.meta.url)),
} as const
const PARAMETERS = programText(new URL('../scripts/parameters.py', import.meta.url))
/** The programs in other languages that these scripts run. */
const PROGRAMS = {
  r: { GIVEN_R_PRELUDE: programText(new URL('../scripts/r-prelude.R', import.meta.url)) },
  python: {},
  report: {
    GIVEN_RENDER: programText(new URL('../scripts/render-report.R', import.meta.url)),
    GIVEN_PARAMETERS: PARAMETERS,
  },
  shell: {
    GIVEN_BASH_PRELUDE: programText(new URL('../scripts/bash-prelude.sh', import.meta.url)),
  },
} as const
const PROJECT_PROFILE = programText(new URL('../scripts/project-profile.R', import.meta.url))
const AFTER_RESULTS = programText(new URL('../scripts/after-results.sh', import.meta.url))
const BATCH_FILES = programText(new URL('../scripts/batch-files.sh', import.meta.url))
const NOTEBOOK = programText(new URL('../scripts/notebook-job.sh', import.meta.url))
const START_KERNEL = programText(new URL('../../ides/jupyter/start-ipykernel.py', import.meta.url))
const START_R_KERNEL = programText(new URL('../../ides/jupyter/start-r-kernel.R', import.meta.url))
const R_KERNEL = [
  '--slave',
  '--no-init-file',
  '-e',
  START_R_KERNEL.trim(),
  '--args',
  '{connection_file}',
]

export interface JobEnvironment extends EnvironmentContext {
  readonly id?: string
  readonly results?: Results | undefined
  readonly hasReaders?: boolean
  /** The ids of the schedule's jobs whose results must stay for a mail. */
  readonly unmailed?: readonly string[] | undefined
  /** The path of the environment that the job's schedule keeps. */
  readonly kept?: string
  /** True if the job's schedule is older than kept environments; see released-environment.sh. */
  readonly isReleasedSchedule?: boolean
  /** The id of the job's schedule. */
  readonly schedule?: string | undefined
  /** True if the job's schedule keeps its Python, whatever the first line of the script names. */
  readonly ignoresFirstLine?: boolean
  /** The kernel that the user has chosen for a notebook. */
  readonly kernel?: string | undefined
  readonly hasImage?: boolean
  /** Node and Atelier's program, for the command `atelier`; undefined if the job's host may lack them. */
  readonly program?: { readonly node: string; readonly script: string } | undefined
  /** The size of the submitted text, if the job has one. */
  readonly textBytes?: number | undefined
  readonly submittedAt?: Date | undefined
  readonly batch?: JobBatch | undefined
  /** Where the job notes its Python and R, and how its lines there begin. */
  readonly record?: { readonly file: string; readonly mark: string } | undefined
}

/** Returns the sh script that runs a file of this kind. $1 is the file, followed by its arguments. */
export function fileScript(kind: keyof typeof SCRIPTS, context: JobEnvironment): string {
  return withValues(SCRIPTS[kind], {
    ...jobValues(context),
    ...PROGRAMS[kind],
    ...(kind === 'report' && resultValues(context)),
    GIVEN_KIND: kind,
  })
}

/** Returns the sh script that runs the notebook $1 with this Jupyter. Its parameters follow as NAME=VALUE. */
export function notebookScript(
  { words, binDirectory }: Pick<Program, 'words' | 'binDirectory'>,
  context: JobEnvironment,
): string {
  return withValues(NOTEBOOK, {
    ...jobValues(context),
    ...resultValues(context),
    GIVEN_KIND: 'notebook',
    GIVEN_JOB: context.id ?? '',
    GIVEN_HTML: context.results?.html ?? '',
    GIVEN_HAS_READERS: context.hasReaders ? 'yes' : '',
    // An update may remove the build in `words` while the job waits.
    GIVEN_JUPYTER: join(binDirectory ?? dirname(words[0]), basename(words[0])),
    GIVEN_JUPYTER_PYTHON: binDirectory === null ? '' : join(binDirectory, 'python3'),
    GIVEN_START_KERNEL: START_KERNEL,
    GIVEN_PARAMETERS: PARAMETERS,
    GIVEN_R_KERNEL: JSON.stringify(R_KERNEL),
  })
}

/** Returns the sh script that runs the command in its arguments with these files; undefined if there are none. */
export function batchFilesScript({ input, output, error, append }: BatchFiles): string | undefined {
  if (input + output + error === '') return undefined
  return withValues(BATCH_FILES, {
    GIVEN_INPUT: input,
    GIVEN_OUTPUT: output,
    GIVEN_ERROR: error,
    GIVEN_APPEND: append ? 'yes' : '',
  })
}

function resultValues({
  id = '',
  results,
  schedule = '',
  submittedAt,
  unmailed = [],
}: JobEnvironment): ShellValues {
  return {
    GIVEN_RESULTS_FOLDER: results?.folder ?? '',
    GIVEN_AFTER_RESULTS: withValues(AFTER_RESULTS, {
      GIVEN_OUTSIDE_SCRIPT: OUTSIDE_SCRIPT,
      GIVEN_HARMLESS_SCRIPT: HARMLESS_SCRIPT,
      GIVEN_SCHEDULE: schedule,
      GIVEN_KEEP: schedule && String(results?.keep ?? ''),
      GIVEN_UNMAILED: unmailed.join(' '),
      // These names sort by time.
      GIVEN_RUN: `${submittedAt?.getTime() ?? 0}-${id}`,
    }),
  }
}

function jobValues(context: JobEnvironment): ShellValues {
  const { python, r } = context.versions ?? {}
  const { submittedAt, schedule } = context
  return {
    ...environmentValues(context),
    ...repositoryValues(context),
    GIVEN_KEPT_ENVIRONMENT: context.kept ?? '',
    GIVEN_RELEASED_RULE: context.isReleasedSchedule ? 'yes' : '',
    GIVEN_IS_SCHEDULED: schedule ? 'yes' : '',
    GIVEN_RENEW_COMMAND: schedule
      ? `atelier schedule edit ${schedule} --python default`
      : 'atelier job submit FILE',
    GIVEN_IGNORES_FIRST_LINE: context.ignoresFirstLine ? 'yes' : '',
    GIVEN_PROJECT_PROFILE: PROJECT_PROFILE,
    GIVEN_HAS_IMAGE: context.hasImage ? 'yes' : '',
    GIVEN_NODE: context.program?.node ?? '',
    GIVEN_MAIN: context.program?.script ?? '',
    GIVEN_KERNEL: context.kernel ?? '',
    GIVEN_DIRECTIVES: context.batch?.isUnread ? 'unread' : (context.batch?.applied?.digest ?? ''),
    GIVEN_TEXT_BYTES: String(context.textBytes ?? ''),
    GIVEN_SUBMITTED_MS: String(submittedAt?.getTime() ?? ''),
    GIVEN_HEAD_BYTES: String(HEAD_BYTES),
    GIVEN_RECORD: context.record?.file ?? '',
    GIVEN_RECORD_MARK: context.record?.mark ?? '',
    GIVEN_PYTHON_LABEL: python?.label ?? '',
    GIVEN_R_LABEL: r?.label ?? '',
    GIVEN_RSCRIPT: r ? rscriptOf(r) : '',
  }
}
