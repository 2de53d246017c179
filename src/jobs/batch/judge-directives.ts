import { clusterOptions } from '../../launcher/cluster-options.ts'
import { parseArray, MAX_TASKS } from '../../launcher/job-array.ts'
import type { ResourceOptions } from '../../placement/resource-options.ts'
import { amountProblem, GPU_OPTIONS, isGpu, MEMORY_OPTIONS } from './amounts.ts'
import type { Directive } from './directives.ts'
import type { ReportedDirective } from './job-batch.ts'

/** A directive with what becomes of it. */
export type Judged = Directive & Pick<ReportedDirective, 'effect'>

/** What the user has chosen beside the script. */
export interface UserChoices {
  readonly hasName: boolean
  readonly hasDirectory: boolean
  readonly variables: readonly string[]
  readonly options: ResourceOptions
}

/** The fields of the options with the treatment `choice`. */
const FIELDS: Readonly<Record<string, keyof ResourceOptions>> = {
  partition: 'queue',
  account: 'account',
  qos: 'qos',
  constraint: 'constraint',
  time: 'timeLimitSeconds',
}
const EXPORT_WORDS = /^(ALL|NONE|NIL)$/i
const YEAR_SECONDS = 365 * 86_400

/**
 * Decides for each directive alone whether it applies. As with sbatch, the last line for an option wins, and the user's choices
 * win over the script. `allowed` has the further options that an administrator allows.
 */
export function judgeDirectives(
  directives: readonly Directive[],
  chosen: UserChoices,
  allowed: readonly string[],
): readonly Judged[] {
  return directives.map((directive, index): Judged => {
    const { name, treatment, value = '' } = directive
    const as = (effect: Judged['effect'], reason?: string) => ({ ...directive, effect, reason })
    if (treatment === 'ignored' || treatment === 'refused')
      return { ...directive, effect: treatment }
    if (treatment === 'restricted' && !allowed.includes(name)) {
      return as('refused', 'Check the spelling, or ask your administrator to allow this option.')
    }
    const later = directives.slice(index + 1).findLast((each) => each.name === name)
    // sbatch gets all the others, and adds up some of them.
    const countsOnce = treatment !== 'free' && treatment !== 'restricted'
    if (later !== undefined && countsOnce) return as('replaced', `Line ${later.line} replaces it.`)
    if (isChosen(directive, chosen)) return as('replaced', 'Your choice for this job replaces it.')
    const problem = problemOf(directive)
    if (problem !== undefined) return as('refused', problem)
    const unset =
      name === 'export'
        ? exported(value).names.filter((each) => !chosen.variables.includes(each))
        : []
    if (unset.length === 0) return as('applied')
    return as('applied', `To pass on ${unset.join(', ')}, add it to the environment of the job.`)
  })
}

/** Returns what a directive with the treatment `choice` chooses. A time without a limit is Infinity. */
export function toResourceChoice({ name, value = '' }: Directive): ResourceOptions {
  return { [FIELDS[name] ?? name]: name === 'time' ? seconds(value) : value }
}

/** Parses the value of `--export` into variables with values, and names without. */
export function exported(list: string): { values: Record<string, string>; names: string[] } {
  const items = list.split(',').filter((item) => !EXPORT_WORDS.test(item))
  const pairs = items.map((item) => /^([^=]*)=(.*)$/.exec(item)).filter((pair) => pair !== null)
  return {
    values: Object.fromEntries(pairs.map(([, name = '', value = '']) => [name, value])),
    names: items.filter((item) => !item.includes('=')),
  }
}

export function reported({ line, text, effect, reason }: Judged): ReportedDirective {
  const shown = text.replace(/(--export\b.[^=]*=).*/, '$1…')
  return { line, text: shown, effect, reason: reason ?? null }
}

function isChosen({ name, value = '' }: Directive, chosen: UserChoices): boolean {
  const { cpus, memoryMib, gpus, gpuType } = chosen.options
  const field = FIELDS[name]
  if (field !== undefined) return chosen.options[field] != null
  if (name === 'job-name') return chosen.hasName
  if (name === 'chdir') return chosen.hasDirectory
  if (name === 'cpus-per-task' || name === 'cpus-per-gpu') return cpus != null
  if (MEMORY_OPTIONS.includes(name)) return memoryMib != null
  const asksGpus = GPU_OPTIONS.includes(name) || (name === 'gres' && value.split(',').some(isGpu))
  return asksGpus && (gpus ?? gpuType) != null
}

function problemOf(directive: Directive): string | undefined {
  const { name, treatment, value = '' } = directive
  if (treatment === 'amount') return amountProblem(name, value)
  if (name === 'time') {
    const time = seconds(value)
    if (time <= YEAR_SECONDS || time === Infinity) return undefined
    return 'Use minutes, HH:MM:SS or D-HH:MM:SS, and at most a year.'
  }
  if (treatment === 'choice' && !clusterOptions.safeParse(toResourceChoice(directive)).success) {
    return 'Its value must have at most 200 characters, and must not begin with -.'
  }
  if (name === 'array' && parseArray(value) === undefined) {
    return `Name at most ${MAX_TASKS} tasks, as in 1-100, 1,4,9, 0-20:5 or 1-100%10.`
  }
  if (name === 'open-mode' && !/^[at]/i.test(value)) return 'Use append or truncate.'
  if (name !== 'export') return undefined
  const { values, names } = exported(value)
  const isValid = (each: string) => /^(?!ATELIER_)[A-Za-z_]\w*$/.test(each)
  if ([...Object.keys(values), ...names].every(isValid)) return undefined
  return 'Use ALL, NONE or NAME=VALUE, with commas between them and none in a value.'
}

/** Parses a time of sbatch and rounds it up to minutes. Returns NaN if it is invalid. */
function seconds(text: string): number {
  if (/^(infinite|unlimited|-1)$/i.test(text)) return Infinity
  const [, days, clock] = /^(?:(\d+)-)?(\d+(?::\d+){0,2})$/.exec(text) ?? []
  if (clock === undefined) return Number.NaN
  const parts = clock.split(':').map(Number)
  // With days or three parts the first part is hours, else minutes.
  const [hours = 0, minutes = 0, rest = 0] =
    days !== undefined || parts.length === 3 ? parts : [0, ...parts]
  const total = (Number(days ?? 0) * 24 + hours) * 60 + minutes + Math.ceil(rest / 60)
  return total === 0 ? Infinity : total * 60
}
