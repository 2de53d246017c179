import { readFile } from 'node:fs/promises'
import { execa } from 'execa'
import { AtelierError } from '../../../errors.ts'
import { nameService } from '../../../system/accounts/accounts.ts'
import { programText } from '../../../system/program-text.ts'
import type { AccountFiles, Command } from './account-commands.ts'

const HOMES = programText(new URL('homes.sh', import.meta.url))
const COMMAND_SECONDS = 20

/** The system's files and programs for accounts. A program that fails throws ACCOUNT_REFUSED with its own words. */
export interface AccountTools {
  read(): Promise<AccountFiles>
  /** Asks the name service, which also knows the accounts of a directory. */
  isKnown(database: 'passwd' | 'group', key: string): Promise<boolean>
  run(command: Command): Promise<unknown>
  /** Returns the uid of each entry in the directory of the homes, by its name. */
  homeOwners(): Promise<ReadonlyMap<string, number>>
  createHome(name: string, id: number): Promise<unknown>
}

/** Returns the tools of this server. `marker` is a file that exists only while the `homes` are mounted. */
export function accountTools(homes: string, marker = homes): AccountTools {
  const inHomes = (...args: readonly string[]) =>
    run(['sh', '-c', HOMES, 'homes', homes, marker, ...args], `The directory ${homes}`)
  return {
    read,
    isKnown: (database, key) => nameService.has(database, key),
    run,
    async homeOwners() {
      const entries = (await inHomes('list')).matchAll(/(\d+) ([^\0]+)\0/g)
      return new Map([...entries].map(([, uid, name = '']) => [name, Number(uid)]))
    },
    createHome: (name, id) => inHomes('create', name, `${id}`),
  }
}

async function read(): Promise<AccountFiles> {
  const rowsOf = async (file: string) =>
    (await readFile(file, 'utf8')).split('\n').map((line) => line.split(':'))
  const [users, groups] = await Promise.all([rowsOf('/etc/passwd'), rowsOf('/etc/group')])
  return {
    users: new Map(
      users.map(([name = '', , uid, gid]) => [Number(uid), { name, gid: Number(gid) }]),
    ),
    groups: new Map(
      groups.map(([name = '', , gid, members = '']) => [
        Number(gid),
        { name, members: new Set(members.split(',')) },
      ]),
    ),
  }
}

async function run(command: Command, what = command[0]): Promise<string> {
  // timeout(1) also ends the children of a script, which may wait for a file server. That of Ubuntu cannot with KILL.
  const ended = await execa('timeout', ['--kill-after=2', `${COMMAND_SECONDS}`, ...command], {
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', LC_ALL: 'C' },
    extendEnv: false,
    cwd: '/',
    stdin: 'ignore',
    reject: false,
  })
  if (!ended.failed) return ended.stdout
  const said = ended.stderr.trim().replaceAll('\n', ' ').slice(-500)
  const why = said || `${what} did not respond within ${COMMAND_SECONDS} s`
  throw new AtelierError('ACCOUNT_REFUSED', why.replace(/\.?$/, '.'))
}
