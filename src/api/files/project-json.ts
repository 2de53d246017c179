import { z } from 'zod'
import { textOrNull, time } from '../response-fields.ts'
import { PROJECT_KINDS, type Project, type UnsavedNotebook } from '../projects/project.ts'
import type { DeepReadonly } from '../deep-readonly.ts'

export const projectResponse = z
  .object({
    path: z.string().describe('The absolute path of its folder.'),
    name: z.string().describe('Last part of the path.'),
    kind: z
      .enum(PROJECT_KINDS)
      .describe(
        'Why the folder counts as a project. If several reasons apply, the first one in this list.',
      ),
    lastUsedAt: time.nullable().describe('Taken from the times of its files; null if unknown.'),
    branch: textOrNull.describe('The current Git branch.'),
  })
  .meta({ id: 'Project', description: 'A folder in which you work.' })

export type ProjectJson = DeepReadonly<z.input<typeof projectResponse>>

/** Converts a project to `projectResponse`. */
export function projectJson({ path, name, kind, lastUsedAt, branch }: Project): ProjectJson {
  return { path, name, kind, lastUsedAt: lastUsedAt?.toISOString() ?? null, branch }
}

export const unsavedNotebookResponse = z
  .object({
    path: z.string().describe('The absolute path of the notebook.'),
    versionPath: z.string().describe('The absolute path of the version, which is a notebook too.'),
    keptAt: time,
    missing: z.boolean().describe('True if the notebook was moved or deleted.'),
  })
  .meta({
    id: 'UnsavedNotebook',
    description: 'A version of a notebook that a tab of Jupyter has left unsaved.',
  })

export type UnsavedNotebookJson = DeepReadonly<z.input<typeof unsavedNotebookResponse>>

export function unsavedNotebookJson(notebook: UnsavedNotebook): UnsavedNotebookJson {
  return { ...notebook, keptAt: notebook.keptAt.toISOString() }
}
