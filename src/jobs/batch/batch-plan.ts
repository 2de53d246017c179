import { dirname, resolve } from 'node:path'
import { parseArray } from '../../launcher/job-array.ts'
import type { SessionLimits } from '../../placement/session-limits.ts'
import { formatCount } from '../../system/formats/format-count.ts'
import { FALLBACK_ADVICE } from '../requests/allow-fallback.ts'
import { nameOf } from '../requests/job-request.ts'
import type { JobRequest } from '../workbench-job.ts'
import { type Allowance, batchResources } from './batch-resources.ts'
import { digestOf, type Directive, readDirectives } from './directives.ts'
import type { JobBatch, OwnChoices } from './job-batch.ts'
import { exported, type Judged, judgeDirectives, reported } from './judge-directives.ts'

const MAX_NAME_LENGTH = 100

export type ScriptRequest = Pick<JobRequest, 'environment'> &
  OwnChoices & { readonly script: string }

export interface BatchPlan {
  /** The fields of the job that change. The job must not run if a directive is refused. */
  readonly changes: {
    readonly batch: JobBatch
    readonly limits?: SessionLimits
  } & Partial<OwnChoices>
  /** The most nodes that the job gets; missing if no directive applies. */
  readonly nodes?: number
}

/** The options without which a script gives another result, each with the values that change nothing. */
const DECISIVE: Readonly<Record<string, RegExp | null>> = {
  array: null,
  begin: /^now$/,
  chdir: /^\.\/?$/,
  dependency: null,
  export: /^all$/i,
  hold: null,
  input: /^\/dev\/null$/,
  nodes: /^1(-|$)/,
  ntasks: /^1$/,
  'ntasks-per-node': /^1$/,
  'tasks-per-node': /^1$/,
}

/** Returns the plan for a script in a cluster that is not Slurm; undefined if the script has no directives. */
export function planElsewhere(head: Buffer, allowsFallback = false): BatchPlan | undefined {
  const ignored = {
    effect: 'ignored',
    reason: '#SBATCH lines have no effect here, because the job does not run on Slurm.',
  } as const
  const refused = {
    effect: 'refused',
    reason: `The job does not run on Slurm, and would give another result without this option. ${FALLBACK_ADVICE}`,
  } as const
  const isDecisive = ({ name, value, treatment }: Directive) =>
    treatment !== 'ignored' && Object.hasOwn(DECISIVE, name) && !DECISIVE[name]?.test(value ?? '')
  const directives = readDirectives(head)
    // Lines that not even sbatch reads may belong to a script that this one writes.
    .filter(({ name, treatment }) => name !== '' || treatment !== 'ignored')
    .map((directive) =>
      reported({ ...directive, ...(isDecisive(directive) && !allowsFallback ? refused : ignored) }),
    )
  return directives.length === 0 ? undefined : { changes: { batch: { directives } } }
}

/** Returns the plan for a script on Slurm; undefined if it has no directives. Throws like `chooseResources`. */
export function planOnSlurm(
  head: Buffer,
  request: ScriptRequest,
  allowance: Allowance,
): BatchPlan | undefined {
  const { script, name, workingDirectory, profile, options, environment } = request
  const own = {
    hasName: name !== nameOf(script),
    hasDirectory: workingDirectory !== null,
    variables: Object.keys(environment),
    options: options ?? {},
  }
  const judged = judgeDirectives(readDirectives(head), own, allowance.limits.sbatchOptions ?? [])
  if (judged.length === 0) return undefined
  const applied = judged.filter(({ effect }) => effect === 'applied')
  const { refusals, sbatch, nodes, ...resources } = batchResources(applied, request, allowance)
  const array = arrayOf(applied, allowance.limits.jobs)
  const directives = judged.map((each) => {
    if (refusals.has(each))
      return reported({ ...each, effect: 'refused', reason: refusals.get(each) })
    return reported(each === array?.directive ? { ...each, reason: array.reason } : each)
  })
  const valueOf = (option: string) => applied.find((each) => each.name === option)?.value ?? ''
  const submitDirectory = workingDirectory ?? dirname(script)
  return {
    nodes,
    changes: {
      ...resources,
      name: Array.from(valueOf('job-name')).slice(0, MAX_NAME_LENGTH).join('') || name,
      workingDirectory: valueOf('chdir')
        ? resolve(submitDirectory, valueOf('chdir'))
        : workingDirectory,
      batch: {
        directives,
        applied: {
          chosen: { name, workingDirectory, profile, options },
          sbatch: [
            ...applied.filter(isPassedOn).map(({ text }) => text),
            ...sbatch,
            ...(array ? [array.option] : []),
          ],
          ...(array && { array: array.size }),
          files: {
            input: valueOf('input'),
            output: valueOf('output'),
            error: valueOf('error'),
            append: /^a/i.test(valueOf('open-mode')),
          },
          environment: { ...exported(valueOf('export')).values, SLURM_SUBMIT_DIR: submitDirectory },
          digest: digestOf(head),
        },
      },
    },
  }
}

/** Returns the array that a script asks for. It runs at most as many tasks at once as its user may run jobs. */
function arrayOf(applied: readonly Judged[], jobsMost: number | null) {
  const directive = applied.find(({ name }) => name === 'array')
  const { value = '' } = directive ?? {}
  const spec = parseArray(value)
  if (spec === undefined) return undefined
  const atOnce = Math.min(spec.atOnce, jobsMost || Infinity)
  const isCut = atOnce < spec.atOnce
  return {
    directive,
    size: { tasks: spec.indices.length, atOnce },
    option: `--array=${isCut ? `${value.replace(/%.*/, '')}%${atOnce}` : value}`,
    reason: isCut
      ? `Your administrator allows ${formatCount(atOnce, 'running job')}, so the other tasks wait.`
      : undefined,
  }
}

function isPassedOn({ treatment }: Judged): boolean {
  return treatment === 'free' || treatment === 'restricted'
}
