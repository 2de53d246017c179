import { execa, execaSync } from 'execa'
import { programText } from '../program-text.ts'

const PROGRAM = ['-e', programText(new URL('disk-quota.pl', import.meta.url))]
/** The timeout is for a file server that does not respond. */
const OPTIONS = {
  env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' },
  extendEnv: false,
  cwd: '/',
  timeout: 20_000,
  killSignal: 'SIGKILL',
  reject: false,
} as const

/** Where the manual says how to turn quotas on. */
export const QUOTA_MANUAL = 'docs/administrators/homes.md#turn-quotas-on'

/** The most that an account may store on the file system of its home. 0 means no limit. */
export interface DiskQuota {
  readonly uid: number
  readonly home: string
  readonly mib: number
}

/** Returns whether this server's kernel enforces quotas of users in a folder. False also without Perl, or before Linux 5.14. */
export function enforcesQuotas(folder: string): boolean {
  return execaSync('perl', PROGRAM, { ...OPTIONS, input: `${folder}\n` }).stdout === 'ok'
}

/** Sets hard limits as `setquota` does, and keeps the limits for the number of files. Returns the problem of each, or null. */
export async function setDiskQuotas(quotas: readonly DiskQuota[]): Promise<(string | null)[]> {
  const input = quotas.map(({ uid, mib, home }) => `${uid}\t${mib * 1024}\t${home}\n`).join('')
  const { failed, stdout, code } = await execa('perl', PROGRAM, { ...OPTIONS, input })
  if (failed)
    return quotas.map(() => (code === 'ENOENT' ? 'Perl is missing' : 'the homes do not respond'))
  const words: Readonly<Record<string, string | null>> = {
    ok: null,
    off: "this server's kernel enforces no quotas on the file system of the home",
  }
  return stdout.split('\n').map((line) => (line in words ? (words[line] ?? null) : line))
}
