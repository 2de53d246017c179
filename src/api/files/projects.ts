import { z } from 'zod'
import type { Projects } from '../projects/projects.ts'
import type { Api } from '../api.ts'
import {
  projectResponse,
  projectJson,
  unsavedNotebookResponse,
  unsavedNotebookJson,
} from './project-json.ts'

export interface ProjectDeps {
  readonly projects: Pick<Projects, 'list'>
}

const listProjects = {
  id: 'listProjects',
  method: 'get',
  path: '/projects',
  summary: 'List your recent project folders, last used first, and your unsaved notebooks',
  errors: ['LAUNCHER_UNAVAILABLE'],
  responses: {
    200: {
      description:
        'Up to one minute old. `complete` is false if your home directory did not respond in time.',
      body: z.object({
        items: z.array(projectResponse),
        unsavedNotebooks: z.array(unsavedNotebookResponse).describe('Newest first, at most 200.'),
        complete: z.boolean(),
      }),
    },
  },
} as const

/** `GET /projects`: the user's recent project folders. */
export function projectRoutes(api: Api, { projects }: ProjectDeps): void {
  api.add('read', listProjects, async ({ user }) => {
    const { projects: found, unsavedNotebooks: unsaved, complete } = await projects.list(user)
    const unsavedNotebooks = unsaved.map(unsavedNotebookJson)
    return { status: 200, body: { items: found.map(projectJson), unsavedNotebooks, complete } }
  })
}
