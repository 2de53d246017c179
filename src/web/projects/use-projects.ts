import type { UseQueryResult } from '@tanstack/react-query'
import type { ProjectJson, UnsavedNotebookJson } from '../../api/files/project-json.ts'
import { KEYS } from '../api/session-cache.ts'
import { useRead } from '../api/use-read.ts'

// The server searches at most once a minute, unless it has found unsaved notebooks.
const FRESH_MS = 60_000

/** The projects and unsaved notebooks in the user's home folder. */
export interface ProjectList {
  readonly items: readonly ProjectJson[]
  readonly unsavedNotebooks: readonly UnsavedNotebookJson[]
  /** False if the home folder did not respond in time. */
  readonly complete: boolean
}

/** Reads the user's recent projects and unsaved notebooks. */
export function useProjects(): UseQueryResult<ProjectList> {
  return useRead<ProjectList>(KEYS.projects, '/projects', {
    staleTime: ({ state }) => ((state.data?.unsavedNotebooks.length ?? 0) > 0 ? 0 : FRESH_MS),
    refetchOnWindowFocus: true,
  })
}
