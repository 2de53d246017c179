import { useState } from 'react'
import type { ClusterChoice } from '../../placement/cluster-choices.ts'
import { useProfiles } from '../api/queries.ts'
import { type AppLimits, clustersOfApp, draftIn } from './app-resources.ts'
import {
  NO_CHOICE,
  type ResourceDraft,
  type ResourceField,
  resourceProblems,
  type ResourceView,
  resourceView,
  type RequestedResources,
  requestedResources,
} from './resource-draft.ts'

/** The choice of where a session or job runs, and with which resources. */
export interface ResourceChoice {
  readonly view: ResourceView
  /** Messages by field, before the request is sent. */
  readonly problems: Partial<Record<ResourceField, string>>
  readonly wanted: RequestedResources
  readonly change: (changes: Partial<ResourceDraft>) => void
}

/**
 * Manages the choice of resources. To save resources, it starts with `first` or the defaults, not the
 * last choice. `clusters` is undefined until known. `ide` is that of a session, and `app` limits its clusters
 * and images.
 */
export function useResources(
  clusters: readonly ClusterChoice[] | undefined,
  first: ResourceDraft = NO_CHOICE,
  ide: string | null = null,
  app?: AppLimits,
): ResourceChoice {
  const { data: profiles = [] } = useProfiles()
  const [entered, setDraft] = useState(first)
  const usable = app ? clustersOfApp(app, clusters ?? []) : (clusters ?? [])
  const fitted = (draft: ResourceDraft) => (app ? draftIn(usable, draft, profiles) : draft)
  const draft = fitted(entered)
  const view = resourceView(draft, usable, profiles, app ? null : ide)
  return {
    view,
    problems: resourceProblems(draft, view),
    wanted: requestedResources(draft, view),
    change: (changes) => setDraft((before) => ({ ...fitted(before), ...changes })),
  }
}

/** Returns the chosen image if it is one of the site's own servers, which has no versions to choose from. */
export function siteImageOf({ view, wanted }: ResourceChoice): string | undefined {
  if (view.cluster?.isElsewhere !== false) return undefined
  return wanted.options?.image ?? view.profile?.options?.image ?? undefined
}

/** Returns whether the choice is a container image or not the default cluster, whose programs may differ from the listed ones. */
export function runsElsewhere({ view, wanted }: ResourceChoice): boolean {
  return (
    view.cluster?.isDefault === false ||
    Boolean(wanted.options?.image ?? view.profile?.options?.image)
  )
}
