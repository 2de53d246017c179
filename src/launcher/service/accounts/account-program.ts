import { realpath, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { geteuid, kill } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import { AtelierError, systemCode } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import { findAccount } from '../../../system/accounts/accounts.ts'
import type { NewUser } from '../launcher.ts'
import { Semaphore } from '../../../system/semaphore.ts'

/** Names that no program can mistake for an option, a path, a user id or shell syntax. */
const SAFE_NAME = /^(?!\d+$)\w[\w.@-]{0,63}$/
/** How long a user waits for the programs of other users, in ms. */
const TURN_MS = 10_000
const STICKY = 0o1000

interface AccountProgramDeps {
  /** Returns `launcher.account_program` of the Launcher's own configuration. */
  readonly path: () => string | undefined
  readonly log: Log
  /**
   * How many ms the program may run, and the account may then take to appear. Default 20 000, because sssd remembers a
   * missing account for 15 s.
   */
  readonly limit?: number
}

/** Runs the administrator's program that creates the account of a new user. */
export class AccountProgram {
  readonly #deps: AccountProgramDeps
  /** One at a time, so that programs can choose the next free uid. */
  readonly #semaphore = new Semaphore({ atOnce: 1 })

  constructor(deps: AccountProgramDeps) {
    this.#deps = deps
  }

  /** Throws ACCOUNT_REFUSED if the account does not exist afterwards, and NOT_FOUND if there is no program. */
  async create(newUser: NewUser): Promise<void> {
    const { path, log, limit = 20_000 } = this.#deps
    const { user } = newUser
    const program = path()
    if (program === undefined) throw new AtelierError('NOT_FOUND')
    if (!SAFE_NAME.test(user)) {
      const message = `Atelier cannot create an account with the name ${user}. Names have at most 64 ASCII letters, digits and the characters _ . @ -. Ask your administrator to create the account.`
      throw new AtelierError('ACCOUNT_REFUSED', message)
    }
    const turn = AbortSignal.timeout(TURN_MS)
    try {
      const isNew = await this.#semaphore.take(async () => {
        if ((await findAccount(user)) !== undefined) return false
        await run(program, newUser, limit)
        return true
      }, turn)
      if (isNew)
        log.info({ user, uid: await uidOfNew(user, limit) }, 'Created the account of a new user')
    } catch (error) {
      if (error === turn.reason) throw new AtelierError('TOO_MANY_REQUESTS')
      log.error({ user, program, err: error }, 'Cannot create the account of a new user')
      const message = `You have signed in as ${user}, but your account could not be created. Tell your administrator: the log of the Launcher has the reason.`
      throw new AtelierError('ACCOUNT_REFUSED', message)
    }
  }
}

/** Returns why the Launcher, which runs as `ownUid`, does not run this program. Undefined if it does. */
export async function programTrouble(
  program: string,
  ownUid = geteuid?.(),
): Promise<string | undefined> {
  try {
    const real = await realpath(program)
    const file = await stat(real)
    if (!file.isFile() || (file.mode & 0o100) === 0) return `${program} is not an executable file.`
    for (const path of [real, ...foldersOf(real), ...foldersOf(program)]) {
      const { uid, mode } = await stat(path)
      // In a folder such as /tmp, users can replace only their own files.
      const isOpen = (mode & 0o022) !== 0 && (path === real || (mode & STICKY) === 0)
      if (isOpen || (uid !== 0 && uid !== ownUid))
        return `Other users than root can change ${path}.`
    }
    return undefined
  } catch (error) {
    return `Cannot read ${program} (${systemCode(error)}).`
  }
}

function foldersOf(path: string): readonly string[] {
  const folder = dirname(path)
  return folder === path ? [] : [folder, ...foldersOf(folder)]
}

async function run(program: string, newUser: NewUser, limit: number): Promise<void> {
  const trouble = await programTrouble(program)
  if (trouble !== undefined) throw new Error(trouble)
  const running = execa(program, [newUser.user], {
    input: JSON.stringify(newUser),
    env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' },
    extendEnv: false,
    cwd: '/',
    stdout: 'ignore',
    // In its own process group, so that the timeout also ends the programs that it has started.
    detached: true,
    reject: false,
  })
  const ended = await Promise.race([running, delay(limit, undefined, { ref: false })])
  if (ended === undefined) {
    if (running.pid !== undefined) kill(-running.pid, 'SIGKILL')
    throw new Error(`The program did not end within ${limit / 1000} s.`)
  }
  if (ended.failed) throw new Error(`${ended.shortMessage}\n${ended.stderr.slice(-2000)}`)
}

async function uidOfNew(user: string, limit: number): Promise<number> {
  const end = performance.now() + limit
  for (;;) {
    const account = await findAccount(user)
    if (account !== undefined) return account.uid
    if (performance.now() > end) {
      throw new Error(
        `The program has succeeded, but "getent passwd ${user}" finds no such account.`,
      )
    }
    await delay(500)
  }
}
