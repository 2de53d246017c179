// Manages the PAM session of one job. `open SERVICE ACCOUNT COMMAND…` runs as root in the job's directory. It opens the
// session and replaces itself with the command, which gets the session's limits and variables. `close DIRECTORY` closes
// the session after the job has ended.
import { readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { argv, env, exit } from 'node:process'
import {
  alarmSetter,
  execute,
  makeRoom,
  passwdEntry,
  type PasswdEntry,
  takeGroups,
} from '../linux/libc.ts'
import { PAM } from '../linux/pam-codes.ts'
import { type PamTransaction, startPam } from '../linux/pam.ts'
import { LOGIN_VARIABLE, type OpenSession, SESSION_FILE, TROUBLE_DESCRIPTOR } from './job-login.ts'

/** How many seconds PAM's modules may take. They may create a home directory or wait for a server. */
const OPEN_LIMIT = 60
/** The exit code if a program cannot run. */
const FAILED = 126

/**
 * Opens a PAM session and replaces this process with a program. `words` are the service, the account and the command
 * line of the program, starting with its path. If that fails, it reports the reason and returns an exit code.
 */
function openSession(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): number {
  const [service = '', user = '', path = '', ...args] = words
  const setAlarm = alarmSetter()
  const endAfter = (seconds: number) => {
    const late = `The login of ${user} took longer than ${seconds} seconds.`
    tell(seconds === 0 ? '' : late)
    setAlarm(seconds)
  }
  /** Returns only after a failure, with the error number. */
  const become = (pam: PamTransaction, program: string): number => {
    const added = pam.environment()
    record({ service, user, bootId: bootId(), environment: added })
    endAfter(0)
    return execute({
      path: program,
      args: [path, ...args],
      environment: withLogin(environment, added),
      // logind considers a session closed when its file there is closed.
      keep: (descriptor, link) =>
        descriptor <= TROUBLE_DESCRIPTOR || link.startsWith('/run/systemd/sessions/'),
    })
  }
  endAfter(OPEN_LIMIT)
  try {
    const account = passwdEntry(user)
    if (account === undefined) throw new Error(`The account ${user} does not exist on this server.`)
    const pam = startPam({ service, user })
    rehearse(pam, () => become(pam, ''))
    reserveHeap()
    endAfter(OPEN_LIMIT)
    open(pam, { service, account })
    try {
      throw new Error(`The system cannot run ${path} (error ${become(pam, path)}).`)
    } finally {
      pam.closeSession()
      pam.deleteCredentials()
    }
  } catch (error) {
    rmSync(SESSION_FILE, { force: true })
    tell(error instanceof Error ? error.message : String(error))
    return FAILED
  }
}

/**
 * Runs everything once that must work after the session is open. Its limits may allow this process no more memory, and
 * V8 needs memory for the first call of each function. This also writes the session's file.
 */
function rehearse(pam: PamTransaction, become: () => void): void {
  pam.putEnvironment('REHEARSAL=1')
  become()
  pam.putEnvironment('REHEARSAL')
}

/** The number of arrays of 4 KiB whose memory `reserveHeap` keeps. */
const RESERVED_ARRAYS = 1024

/**
 * Leaves V8 with free pages, because it maps each page of its young generation only at the first use. That fails under a
 * session's limit of address space. Two collections make the pages of the garbage usable again.
 */
function reserveHeap(): void {
  let garbage = Array.from({ length: 512 }, () => 0)
  for (let count = 0; count < RESERVED_ARRAYS; count++) garbage = garbage.slice()
  globalThis.gc?.({ type: 'minor' })
  globalThis.gc?.({ type: 'minor' })
}

/** Throws an Error with a message for the account's owner if the session cannot be opened. */
function open(pam: PamTransaction, of: { service: string; account: PasswdEntry }): void {
  const { service, account } = of
  const check = (code: number) => {
    if (code === PAM.success) return
    const words = [pam.describe(code), ...pam.told].join('. ').replace(/\.$/, '')
    pam.end(code)
    throw new Error(`PAM refused a login for ${account.name} (service ${service}): ${words}.`)
  }
  const status = pam.accountStatus()
  // The user cannot change the password here, and signed in before it expired.
  if (status !== PAM.newPasswordRequired) check(status)
  if (!takeGroups(account)) throw new Error(`Cannot set the groups of ${account.name}.`)
  check(pam.establishCredentials())
  const opened = pam.openSession()
  if (opened !== PAM.success) pam.deleteCredentials()
  check(opened)
}

function record(session: OpenSession): void {
  writeFileSync(SESSION_FILE, JSON.stringify(session), { mode: 0o600 })
}

function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
}

function tell(line: string): void {
  try {
    writeSync(TROUBLE_DESCRIPTOR, `${line}\n`)
  } catch {
    // The disk is full, and there is no other place for the message.
  }
}

/** Returns a program's environment with additional login variables, in the form `NAME=value`. */
function withLogin(
  environment: Readonly<Record<string, string | undefined>>,
  added: readonly string[],
): string[] {
  const { [`${LOGIN_VARIABLE}COUNT`]: count = '0', ...others } = environment
  // Shells accept no other names, and PAM must not set our own variables.
  const usable = added.filter((entry) => /^(?!ATELIER_)[A-Za-z_][A-Za-z0-9_]*=/.test(entry))
  const total = Number(count) + usable.length
  return [
    ...Object.entries(others).map(([name, value]) => `${name}=${value}`),
    ...usable.map((entry, index) => `${LOGIN_VARIABLE}${Number(count) + index}=${entry}`),
    `${LOGIN_VARIABLE}COUNT=${total}`,
  ]
}

/** How many seconds PAM's modules may take. */
const CLOSE_LIMIT = 30

/** Closes the PAM session described in this directory and removes its file. Returns an exit code. */
function closeSession(directory: string): number {
  alarmSetter()(CLOSE_LIMIT)
  const file = join(directory, SESSION_FILE)
  const { service, user, environment }: OpenSession = JSON.parse(readFileSync(file, 'utf8'))
  const pam = startPam({ service, user })
  for (const entry of environment) {
    // logind has already released the session, because its processes have ended. pam_systemd would log an error.
    if (!entry.startsWith('XDG_SESSION_ID=')) pam.putEnvironment(entry)
  }
  const code = pam.closeSession()
  pam.deleteCredentials()
  const words = pam.describe(code)
  pam.end(code)
  rmSync(file)
  if (code === PAM.success) return 0
  writeSync(2, `Cannot close the PAM session of ${user}: ${words}\n`)
  return 1
}

const [, , verb, ...words] = argv
makeRoom()
exit(verb === 'open' ? openSession(words, env) : closeSession(words[0] ?? '.'))
