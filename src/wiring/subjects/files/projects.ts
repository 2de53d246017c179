import { projectRoutes } from '../../../api/files/projects.ts'
import { Projects } from '../../../api/projects/projects.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { Subject } from '../../subject.ts'
import { homeOf, type HomesSubject } from './homes.ts'

/** Maximum duration of a search for projects in a home directory, in ms. */
const PROJECTS_MS = 15_000

/** The projects in homes and team folders. */
export function wireProjects(
  { live, log }: OpenedNode,
  { homes }: { readonly homes: HomesSubject },
): Subject {
  const projects = new Projects({
    runAs: homes.runner({ name: 'projects', limit: PROJECTS_MS, partial: true, need: 'glance' }),
    homeOf,
    teamsDirectory: live.config.teams.directory,
    log,
  })
  return { routes: (api) => projectRoutes(api, { projects }) }
}
