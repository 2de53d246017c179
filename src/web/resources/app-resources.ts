import type { ClusterChoice } from '../../placement/cluster-choices.ts'
import type { AppJson } from '../../api/sessions/app-json.ts'
import type { Profile } from '../../placement/chosen-resources.ts'
import { NO_CHOICE, type ResourceDraft, resourceView } from './resource-draft.ts'

/** What an app decides in place of its user. */
export type AppLimits = Pick<AppJson, 'clusters' | 'hasImage'>

/** Returns the clusters that can run an app, without images if it has its own. */
export function clustersOfApp(
  app: AppLimits,
  all: readonly ClusterChoice[],
): readonly ClusterChoice[] {
  return all
    .filter(({ name }) => app.clusters?.includes(name) !== false)
    .map((cluster) =>
      app.hasImage ? { ...cluster, images: [], imageDetails: [], anyImage: false } : cluster,
    )
}

/** Returns the draft, or a new one if an earlier choice or the default profile leads to none of these clusters. */
export function draftIn(
  clusters: readonly ClusterChoice[],
  draft: ResourceDraft,
  profiles: readonly Profile[],
): ResourceDraft {
  const [first] = clusters
  if (first === undefined || resourceView(draft, clusters, profiles).cluster !== undefined)
    return draft
  return { ...NO_CHOICE, cluster: first.name }
}
