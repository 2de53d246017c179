import { posix } from 'node:path'
import type { JobRequest } from '../workbench-job.ts'

/** A file or folder that has a new path. */
export interface Move {
  readonly from: string
  readonly to: string
}

/** Returns a request with the new paths of what was moved; undefined if it names nothing of that. Arguments stay as they are. */
export function withMovedPaths(
  request: JobRequest,
  moves: readonly Move[],
): JobRequest | undefined {
  let isMoved = false
  const follow = (path: string): string => {
    const move = moves.find(({ from }) => `${path}/`.startsWith(`${from}/`))
    if (move === undefined) return path
    isMoved = true
    return move.to + path.slice(move.from.length)
  }
  const { script, workingDirectory, python, r, keptEnvironment, results, notify } = request
  const moved = {
    ...request,
    script: script && follow(script),
    workingDirectory: workingDirectory && follow(workingDirectory),
    python: python && follow(python),
    r: r && follow(r),
    ...(keptEnvironment && { keptEnvironment: follow(keptEnvironment) }),
    ...(results?.folder && { results: { ...results, folder: follow(results.folder) } }),
    ...(notify?.files && { notify: { ...notify, files: notify.files.map(follow) } }),
  }
  return isMoved ? moved : undefined
}

/** Adds to each move within a team folder the same move by its other path. `home` has a link to each folder of `teams`. */
export function withTeamLinks(
  moves: readonly Move[],
  { home, teams }: { readonly home: string; readonly teams: string },
): readonly Move[] {
  const [links, folders] = [posix.join(home, 'teams/'), posix.join(teams, '/')]
  const translate = (source: string, target: string): readonly Move[] => {
    const toTarget = (path: string) =>
      path.startsWith(source) ? target + path.slice(source.length) : path
    // A move of the link itself leaves the team folder where it is.
    return moves
      .filter(({ from }) => from.startsWith(source) && from.includes('/', source.length))
      .map(({ from, to }) => ({ from: toTarget(from), to: toTarget(to) }))
  }
  return [...moves, ...translate(folders, links), ...translate(links, folders)]
}
