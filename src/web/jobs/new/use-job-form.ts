import { useState } from 'react'
import type { ClusterChoice } from '../../../placement/cluster-choices.ts'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import type { ReportedDirective } from '../../../jobs/batch/job-batch.ts'
import { useHome } from '../../api/queries.ts'
import { jobVersions } from './job-versions.ts'
import { useVersionChoice, type VersionsChoice } from '../../new-session/version-choice.tsx'
import {
  toBody,
  toChanges,
  draftLike,
  EMPTY_DRAFT,
  JOB_FIELDS,
  type JobBody,
  type JobChanges,
  type JobDraft,
  type JobField,
  kindOf,
  type KnownRequest,
  findProblems,
  withFullPaths,
} from './job-draft.ts'
import { type FieldView, NO_CHOICE, resourcesLike } from '../../resources/resource-draft.ts'
import {
  type ResourceChoice,
  runsElsewhere,
  siteImageOf,
  useResources,
} from '../../resources/use-resources.ts'
import { hasDocument } from '../../../jobs/requests/job-result.ts'
import { parseArguments } from './arguments.ts'
import { parameterProblem } from '../../../jobs/requests/parameter-problem.ts'
import { problemsByField } from '../../shell/problems-by-field.ts'
import { type ProgramsPreview, useDirectives, usePrograms } from './use-previews.ts'

export type JobPrograms = Pick<KnownRequest, 'python' | 'r' | 'cluster' | 'profile' | 'options'>

export interface JobForm {
  readonly draft: JobDraft
  readonly change: (changes: Partial<JobDraft>) => void
  readonly versions: VersionsChoice
  readonly resources: ResourceChoice
  /** What the `#SBATCH` lines of the script would do; undefined while that is unknown. */
  readonly directives: DirectivesJson | undefined
  readonly programs: ProgramsPreview
  /** Messages by field; before the first attempt to submit, only those of the server. */
  readonly problems: Partial<Record<JobField, string>>
  /** Checks the form; returns true if it can be submitted, and shows its problems from then on. */
  readonly attempt: () => boolean
  readonly body: () => JobBody
  /** Builds the changes to an existing request. */
  readonly changes: (known: KnownRequest) => JobChanges
}

/**
 * Manages the job form, filled from `like` if given, else from `start` and `first`; `error` is the last error of
 * the server. `clusters` is undefined until known.
 */
export function useJobForm(
  like: KnownRequest | null,
  error: Error | null,
  clusters: readonly ClusterChoice[] | undefined,
  start: Partial<JobDraft> = {},
  first: JobPrograms | null = like,
): JobForm {
  const [typed, setDraft] = useState(() =>
    like === null ? { ...EMPTY_DRAFT, ...start } : draftLike(like),
  )
  const draft = withFullPaths(typed, useHome())
  const [tried, setTried] = useState(false)
  const kind = kindOf(draft)
  const resources = useResources(clusters, first === null ? NO_CHOICE : resourcesLike(first))
  const folder = draft.workingDirectory.trim() || draft.script.replace(/[^/]*$/, '')
  const place = { folder, isElsewhere: runsElsewhere(resources), image: siteImageOf(resources) }
  const versions = useVersionChoice(
    (language, all) => jobVersions(kind, language, all),
    place,
    first,
  )
  const chosen = { ...versions.wanted, resources: resources.wanted }
  const directives = useDirectives(toBody(draft, chosen), kind)
  const programs = usePrograms(toBody(draft, chosen), kind, place.isElsewhere)
  const lacksKernel = programs.missingKernel !== undefined && draft.kernel === ''
  const fields = withScriptDefaults(resources.view.fields, directives?.directives ?? [])
  const { cpus: _, ...others } = resources.problems
  // A batch script can say itself how many processors it needs.
  const leavesCpus = directives?.total != null && chosen.resources.options?.cpus == null
  const mistyped =
    hasDocument(kind) &&
    parameterProblem(parseArguments(draft.args, true).args, programs.parameters)
  const found = {
    ...(mistyped && { args: mistyped }),
    ...(leavesCpus ? others : resources.problems),
    ...(lacksKernel && { kernel: 'Choose a kernel.' }),
    ...findProblems(draft),
  }
  const reported = problemsByField(error, JOB_FIELDS).fields
  return {
    draft: typed,
    change: (changes) => setDraft((before) => ({ ...before, ...changes })),
    versions,
    resources: { ...resources, view: { ...resources.view, fields } },
    directives,
    programs,
    problems: tried ? { ...reported, ...found } : reported,
    attempt: () => {
      setTried(true)
      return Object.keys(found).length === 0
    },
    body: () => toBody(draft, chosen),
    changes: (known) => toChanges(draft, known, chosen),
  }
}

const FROM_SCRIPT = 'From the script'

/** The options of sbatch that stand for a field of the form. */
const OPTIONS: Partial<Record<FieldView['field'], RegExp>> = {
  queue: /^--partition=/,
  cpus: /^--cpus-per-/,
  memoryMib: /^--mem(=|-per-)/,
  gpus: /^--(gpus|gres=.*gpu)/,
  timeLimitSeconds: /^--time=/,
  account: /^--account=/,
  qos: /^--qos=/,
  constraint: /^--constraint=/,
}
/** The fields whose empty choice has the name of the cluster's default. */
const NAMED_DEFAULTS: readonly string[] = ['queue', 'account', 'qos']

/** Returns the fields so that an empty one says if the script fills it. The cluster's default stays a choice. */
function withScriptDefaults(
  fields: readonly FieldView[],
  directives: readonly ReportedDirective[],
): readonly FieldView[] {
  const asked = directives.filter(({ effect }) => effect !== 'ignored')
  return fields.map((view) => {
    if (!asked.some(({ text }) => OPTIONS[view.field]?.test(text))) return view
    const others = view.choices?.flatMap(({ value, label }) => {
      if (value !== '') return [{ value, label }]
      return NAMED_DEFAULTS.includes(view.field) && label !== 'Default'
        ? [{ value: label, label }]
        : []
    })
    const choices = others ? [{ value: '', label: FROM_SCRIPT }, ...others] : null
    return { ...view, hint: FROM_SCRIPT, choices }
  })
}
