import { programText, withValues } from '../../../system/program-text.ts'
import { AGENT_TAG } from '../../service/job.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { ScriptOptions } from '../kit/batch-system.ts'
import { type Choices, parseRuns } from './choices.ts'
import { programOf, type Site } from './site.ts'

const END_CAUSE = programText(new URL('scripts/end-cause.sh', import.meta.url))
const PRELUDE = programText(new URL('scripts/prelude.sh', import.meta.url))
const SITE_SETUP = programText(new URL('scripts/site-setup.sh', import.meta.url))
const TIME_NOTICE = programText(new URL('scripts/time-notice.sh', import.meta.url))

/** Returns what Slurm and the site add to the kit's script. Throws a PluginError if the job has no program or image. */
export function slurmScriptOptions(
  job: SubmittedJob,
  { home, site, choices }: { home: string; site: Site; choices: Pick<Choices, 'gpus' | 'sbatch'> },
): ScriptOptions {
  const isSession = job.tags.includes(AGENT_TAG)
  const runs = parseRuns(choices)
  return {
    runVariables: runs && {
      id: runs.tasks.length > 0 ? 'SLURM_ARRAY_JOB_ID' : 'SLURM_JOB_ID',
      task: 'SLURM_ARRAY_TASK_ID',
      round: 'SLURM_RESTART_COUNT',
    },
    program: programOf(job, site, { home, needsGpus: choices.gpus > 0 }),
    prelude: withValues(PRELUDE, {
      GIVEN_SUBMIT_DIRECTORY: job.workingDirectory || home,
      GIVEN_IS_SESSION: isSession ? 'yes' : '',
    }),
    setup: siteSetup(site),
    // The page of a session shows how much time is left.
    companion: isSession ? undefined : TIME_NOTICE,
  }
}

/** Returns the lines that tell why Slurm has ended a job whose standard error goes to this file. */
export function slurmEndCause(stderr: string): string {
  return withValues(END_CAUSE, { GIVEN_STDERR: stderr })
}

function siteSetup({ modules, condaEnvironment = '' }: Site): string | undefined {
  if (modules.length === 0 && condaEnvironment === '') return undefined
  return withValues(SITE_SETUP, { GIVEN_MODULES: modules, GIVEN_CONDA: condaEnvironment })
}
