import { dirname, join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { startTestAtelier, type TestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser, type TestBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'

/** The wheels of packages.txt. */
const WHEELS = join(TEST_CACHE, 'wheels')

/** A new user of an Atelier, with an empty home and a signed-in browser. pip and uv install the packages of packages.txt. */
export interface NotebookUser {
  readonly atelier: TestAtelier
  readonly user: ApiUser
  readonly account: { readonly name: string; readonly password: string }
  readonly browser: TestBrowser
  readonly home: string
  /** Runs a shell command as the user in the home, outside any session. Returns its output, and throws if it fails. */
  readonly shell: (command: string) => Promise<string>
  /** Writes a file below the home as the user, and creates its folders. */
  readonly write: (path: string, text: string) => Promise<void>
  /** Writes a Python notebook with these code cells below the home. */
  readonly writeNotebook: (path: string, cells: readonly string[]) => Promise<void>
}

/** Starts an Atelier with these settings, and creates its user. Both are removed when the test ends. Needs root. */
export async function startNotebookUser(
  t: Test,
  settings: readonly string[] = [],
): Promise<NotebookUser> {
  const account = await makeAccount(t)
  const { home, uid, gid } = account
  const pam = ['auth.method="pam"', `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`]
  const atelier = await startTestAtelier(t, [...pam, ...settings])
  const user = await signInByPassword(atelier.address, account)
  const browser = await openBrowser(t)
  await browser.signIn(user)

  const env = { HOME: home, PATH: '/usr/bin:/bin', LANG: 'C.UTF-8' }
  const asUser = execa({ uid, gid, cwd: home, env, extendEnv: false, all: true })
  const write = async (path: string, text: string) => {
    const script = 'mkdir -p -- "$0" && cat >"$1"'
    await asUser('sh', ['-c', script, dirname(path), path], { input: text })
  }
  await write('.config/pip/pip.conf', `[global]\nno-index = true\nfind-links = ${WHEELS}\n`)
  await write('.config/uv/uv.toml', `no-index = true\nfind-links = ["${WHEELS}"]\n`)
  return {
    atelier,
    user,
    account,
    browser,
    home,
    write,
    shell: async (command) => (await asUser('sh', ['-c', command])).all,
    writeNotebook: (path, cells) => write(path, notebookText(cells)),
  }
}

/** Returns a Python notebook with these code cells. */
export function notebookText(sources: readonly string[]): string {
  const cells = sources.map((source, at) => ({
    id: `cell-${at}`,
    cell_type: 'code',
    source,
    metadata: {},
    outputs: [],
    execution_count: null,
  }))
  const kernelspec = { name: 'python3', display_name: 'Python 3', language: 'python' }
  return JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: { kernelspec }, cells })
}
