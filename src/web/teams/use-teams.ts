import type { UseQueryResult } from '@tanstack/react-query'
import type { TeamJson } from '../../api/teams/team-json.ts'
import { useRead } from '../api/use-read.ts'

interface TeamList {
  readonly mayCreate: boolean
  readonly items: readonly TeamJson[]
}

/** Reads the user's teams, or all teams for an administrator. */
export function useTeams(isAll = false): UseQueryResult<TeamList> {
  return useRead<TeamList>(['teams', isAll], `/teams?all=${isAll}`, {
    refetchInterval: ({ state }) =>
      state.data?.items.some((team) => team.state !== 'ready') === true && 2000,
  })
}

/** Returns a function that says whether a path is in a team folder that the user may only read. */
export function useIsReadOnly(): (path: string) => boolean {
  const teams = useTeams().data?.items ?? []
  return (path) => teams.some((team) => team.role === 'reader' && path.startsWith(`${team.path}/`))
}
