import { useState } from 'react'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import { useHome } from '../../api/queries.ts'
import { jobVersions } from './job-versions.ts'
import { useVersionChoice, type VersionsChoice } from '../../new-session/version-choice.tsx'
import {
  bodyOf,
  changesOf,
  draftLike,
  EMPTY_DRAFT,
  JOB_FIELDS,
  kindOf,
  problemsOf,
  withFullPaths,
  type JobBody,
  type JobChanges,
  type JobDraft,
  type JobField,
  type KnownRequest,
} from './job-draft.ts'
import { type ClusterView, NO_CHOICE, resourcesLike } from '../../resources/resource-draft.ts'
import { type ResourceChoice, runsElsewhere, useResources } from '../../resources/use-resources.ts'
import { problemsByField } from './problems-by-field.ts'
import { withScriptDefaults } from './script-fields.ts'
import { useDirectives } from './use-directives.ts'

export interface JobForm {
  readonly draft: JobDraft
  readonly change: (changes: Partial<JobDraft>) => void
  readonly versions: VersionsChoice
  readonly resources: ResourceChoice
  /** What the `#SBATCH` lines of the script would do; undefined while that is unknown. */
  readonly directives: DirectivesJson | undefined
  /** Messages by field; before the first attempt to submit, only those of the server. */
  readonly problems: Partial<Record<JobField, string>>
  /** Checks the form; returns true if it can be submitted, and shows its problems from then on. */
  readonly attempt: () => boolean
  readonly body: () => JobBody
  /** Builds the changes to an existing request. */
  readonly changes: (known: KnownRequest) => JobChanges
}

/**
 * Manages the job form, filled from `like` if given, else from `start`; `error` is the last error of
 * the server. `clusters` is undefined until known.
 */
export function useJobForm(
  like: KnownRequest | null,
  error: Error | null,
  clusters: readonly ClusterView[] | undefined,
  start: Partial<JobDraft> = {},
): JobForm {
  const [typed, setDraft] = useState(() =>
    like === null ? { ...EMPTY_DRAFT, ...start } : draftLike(like),
  )
  const draft = withFullPaths(typed, useHome())
  const [tried, setTried] = useState(false)
  const kind = kindOf(draft)
  const resources = useResources(clusters, like === null ? NO_CHOICE : resourcesLike(like))
  const folder = draft.workingDirectory.trim() || draft.script.replace(/[^/]*$/, '')
  const place = { folder, isElsewhere: runsElsewhere(resources) }
  const versions = useVersionChoice(
    (language, all) => jobVersions(kind, language, all),
    place,
    like,
  )
  const chosen = { ...versions.wanted, resources: resources.wanted }
  const directives = useDirectives(bodyOf(draft, chosen), kind)
  const fields = withScriptDefaults(resources.view.fields, directives?.directives ?? [])
  const { cpus: _, ...others } = resources.problems
  // A batch script can say itself how many processors it needs.
  const leavesCpus = directives?.total != null && chosen.resources.options?.cpus == null
  const found = { ...(leavesCpus ? others : resources.problems), ...problemsOf(draft) }
  const reported = problemsByField(error, JOB_FIELDS).fields
  return {
    draft: typed,
    change: (changes) => setDraft((before) => ({ ...before, ...changes })),
    versions,
    resources: { ...resources, view: { ...resources.view, fields } },
    directives,
    problems: tried ? { ...reported, ...found } : reported,
    attempt: () => {
      setTried(true)
      return Object.keys(found).length === 0
    },
    body: () => bodyOf(draft, chosen),
    changes: (known) => changesOf(draft, known, chosen),
  }
}
