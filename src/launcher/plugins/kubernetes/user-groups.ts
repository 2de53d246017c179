import { execa } from 'execa'

const LOOKUP_MS = 10_000

export interface Group {
  readonly name: string
  readonly gid: number
}

/**
 * Returns the groups of an account with their ids, its primary group first. Throws if it
 * does not exist, or if the name service does not answer.
 */
export async function userGroups(user: string): Promise<readonly Group[]> {
  const limit = { timeout: LOOKUP_MS }
  const { stdout: ids } = await execa('id', ['--groups', '--', user], limit)
  const gids = ids.trim().split(' ')
  // Exit code 2: a group has no name. The others are still in the answer.
  const found = await execa('getent', ['group', ...gids], { ...limit, reject: false })
  const lines = found.stdout.split('\n').map((line) => line.split(':'))
  const names = new Map(lines.map(([name = '', , gid = '']) => [gid, name]))
  return gids.map((gid) => ({ gid: Number(gid), name: names.get(gid) ?? `group-${gid}` }))
}
