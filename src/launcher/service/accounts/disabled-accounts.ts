import { execa } from 'execa'
import { PAM } from '../../../system/linux/pam-codes.ts'
import { accountState } from '../../../system/pam/account-state.ts'

const LIMIT_MS = 10_000
const DAY_MS = 86_400_000
/** Other codes can mean an outage of the directory, or a password that needs a change. */
const REFUSED: readonly number[] = [PAM.permissionDenied, PAM.accountExpired]

/** Returns for each account in lines of shadow(5) whether it has expired. A locked or old password does not count. */
export function parseExpiry(shadow: string, now: number): ReadonlyMap<string, boolean> {
  const entries = shadow.split('\n').map((line) => line.split(':'))
  return new Map(
    entries.map(([name = '', , , , , , , day = '']) => [
      name,
      /^\d+$/.test(day) && now >= Number(day) * DAY_MS,
    ]),
  )
}

/**
 * Returns those of these accounts that an administrator has disabled. It needs root. `pam` is the command of
 * src/system/pam/account.ts with its service, and missing if sessions do not use PAM. PAM only judges accounts without a
 * shadow entry, because Debian's rules turn every refusal of pam_unix into the same code.
 */
export async function findDisabled(
  users: readonly string[],
  pam: readonly string[] | undefined,
): Promise<string[]> {
  const expiry = parseExpiry(await run(['getent', 'shadow', '--', ...users]), Date.now())
  const others = users.filter((user) => !expiry.has(user))
  const lines = pam && others.length > 0 ? (await run([...pam, ...others])).split('\n') : []
  const codes = lines.filter(Boolean).map((line) => accountState.parse(JSON.parse(line)).code)
  return [
    ...users.filter((user) => expiry.get(user)),
    ...others.filter((_, index) => REFUSED.includes(codes[index] ?? PAM.success)),
  ]
}

/** Returns what a program has printed, also if it fails. An error would contain the hashes of passwords. */
async function run([file = '', ...args]: readonly string[]): Promise<string> {
  const options = { reject: false, timeout: LIMIT_MS, killSignal: 'SIGKILL' } as const
  return (await execa(file, args, { ...options, stdin: 'ignore', stderr: 'ignore' })).stdout
}
