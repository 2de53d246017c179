// Applies the site's rsession.conf. rsession reads only one file, which must be Atelier's, and exits at an unknown key.
import { execFile } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Environment } from './protocol.ts'
import type { SiteOption } from './site-options-files.ts'

const IDLE = 'Atelier stops idle sessions itself, after sessions.stop_idle_after_seconds'
/** The spelling depends on the version of RStudio. Its report of a valid file has "no unrecognized options". */
const UNKNOWN_KEY = /(?<!\bno )unrecogni[sz]ed/i
const PER_SESSION = 'Atelier sets it for each session'

/** The keys that a site cannot change, with the value that sessions have if it is always the same. */
const RESERVED: ReadonlyMap<string, { readonly value?: string; readonly reason: string }> = new Map(
  [
    ['session-timeout-minutes', { value: '0', reason: IDLE }],
    ['session-disconnected-timeout-minutes', { value: '0', reason: IDLE }],
    ['show-user-identity', { value: '0', reason: 'users sign out of Atelier, and not of RStudio' }],
    ['standalone', { value: '0', reason: 'R would open a port to all accounts' }],
    ['session-use-file-storage', { value: '1', reason: "Atelier reads R's state from files" }],
    ['program-mode', { value: 'server', reason: PER_SESSION }],
    ['user-identity', { reason: PER_SESSION }],
    ['session-root-path', { reason: PER_SESSION }],
    ['launcher-token', { reason: PER_SESSION }],
  ],
)

/** What a session makes of the site's options. */
export interface CheckedOptions {
  /** The values to apply, by their keys. They are bytes, as Latin-1. */
  readonly values: ReadonlyMap<string, string>
  /** A sentence for each line that has no effect. None has a value, because that may be a proxy's password. */
  readonly ignored: readonly string[]
}

interface CheckDeps {
  /** The program that runs R; null if its place is unknown. */
  readonly rsession: string | null
  /** An environment in which rsession finds R's library. */
  readonly environment: Environment
  /** The private folder of the session. */
  readonly directory: string
  readonly log: (line: string) => void
}

/** Returns the options that rsession accepts and that a site may set. Of two with the same key, the later one wins. */
export async function checkSiteOptions(
  options: readonly SiteOption[],
  deps: CheckDeps,
): Promise<CheckedOptions> {
  const reasons = new Map<SiteOption, string>()
  for (const option of options) {
    const reserved = RESERVED.get(option.key)
    const reason = reserved?.value === option.value ? undefined : reserved?.reason
    const problem = option.problem ?? reason
    if (problem !== undefined) reasons.set(option, problem)
  }
  const allowed = options.filter((option) => !reasons.has(option) && !RESERVED.has(option.key))
  for (const [option, reason] of await findRefused(allowed, deps)) reasons.set(option, reason)
  const applied = new Map<string, SiteOption>()
  for (const option of allowed.filter((candidate) => !reasons.has(candidate))) {
    const earlier = applied.get(option.key)
    if (earlier !== undefined && earlier.value !== option.value) {
      reasons.set(earlier, `${option.origin} sets it too`)
    }
    applied.set(option.key, option)
  }
  return {
    values: new Map([...applied].map(([key, { value }]) => [key, value])),
    ignored: options
      .filter((option) => reasons.has(option))
      .map((option) => {
        const subject = option.key === '' ? option.origin : `${option.key} in ${option.origin}`
        return `RStudio ignores ${subject}, because ${reasons.get(option)}.`
      }),
  }
}

/** Lets rsession test the options, because its help says neither which keys a file may have, nor which values. */
async function findRefused(
  options: readonly SiteOption[],
  deps: CheckDeps,
): Promise<ReadonlyMap<SiteOption, string>> {
  const refused = new Map<SiteOption, string>()
  if (options.length === 0 || (await testOptions(options, deps)) === undefined) return refused
  const failure = await testOptions([], deps)
  if (failure !== undefined) {
    // Leaving the options out could lift a ban.
    deps.log(
      `RStudio gets the keys of rsession.conf unchecked, so an unknown one stops R. ${failure}`,
    )
    return refused
  }
  for (const option of options) {
    const error = await testOptions([option], deps)
    if (error === undefined) continue
    const isUnknown = UNKNOWN_KEY.test(error)
    refused.set(option, isUnknown ? 'this version does not know the key' : 'the value is invalid')
  }
  return refused
}

/** Returns rsession's error for a file with these options, or undefined if it accepts the file. */
async function testOptions(
  options: readonly SiteOption[],
  { rsession, environment, directory }: CheckDeps,
): Promise<string | undefined> {
  if (rsession === null) return 'There is no rsession beside rserver.'
  const file = join(directory, 'rsession-test.conf')
  const text = options.map(({ key, value }) => `${key}=${value}\n`).join('')
  writeFileSync(file, text, { encoding: 'latin1', mode: 0o600 })
  // As in rsession.sh, because rsession cannot load R 4.5 without that library.
  const preload = [environment['ATELIER_PRELOAD'], environment['LD_PRELOAD']]
    .filter(Boolean)
    .join(':')
  // The logger keeps the errors out of RStudio's log in the home.
  const env = { ...environment, LD_PRELOAD: preload, RS_LOGGER_TYPE: 'stderr' }
  const args = ['--test-config', `--config-file=${file}`]
  const failure = await new Promise<string | undefined>((resolve) => {
    // Current versions report on standard output.
    execFile(rsession, args, { env }, (error, stdout) => {
      resolve(error === null ? undefined : `${error.message.trim()} ${stdout}`.trim())
    })
  })
  rmSync(file)
  return failure
}
