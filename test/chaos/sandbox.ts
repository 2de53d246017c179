import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync } from 'node:fs'
import { basename, join } from 'node:path'
import { compiled } from '../fixtures/compiled.ts'
import { removeJobCgroups } from '../fixtures/hosts/cgroups.ts'
import { SERVERS } from './plan.ts'

const PROJECT = join(import.meta.dirname, '../..')
const NAMESPACES = ['--net', '--mount', '--ipc', '--pid', '--mount-proc', '--fork', '--kill-child']

export const SCENARIOS = ['cluster', 'lab', 'lab-slurm'] as const

/** What a caller chooses for a run. */
export interface RunOptions {
  readonly seed: number
  readonly minutes: number
  /** Plants the defect that this rule must find. The lab also takes `all`. */
  readonly defect?: string | undefined
  readonly scenario?: (typeof SCENARIOS)[number]
  /** The version of a release that the lab runs in place of the checkout. */
  readonly release?: string | undefined
}

export interface Run extends RunOptions {
  readonly commit: string
  /** The folder of the site, which exists only inside the namespaces. */
  readonly root: string
  /** The folder of the history and the logs. */
  readonly directory: string
}

/**
 * Runs chaos in its own namespaces for processes, networks and mounts. Only the history and the logs remain, in the
 * returned folder. `isComplete` is false if the signal or an error ended the run.
 */
export async function runInSandbox(
  options: RunOptions,
  { say, signal }: { readonly say: (text: string) => void; readonly signal?: AbortSignal },
): Promise<{ readonly directory: string; readonly isComplete: boolean }> {
  const results = join(PROJECT, '.tap/chaos')
  mkdirSync(results, { recursive: true })
  const directory = mkdtempSync(join(results, `${options.seed}-`))
  // The names of cgroups depend on this path, so it must differ between runs.
  const root = `/tmp/atelier-test-0/${basename(directory)}`
  const run: Run = { ...options, commit: commitOf(PROJECT), root, directory }
  const inside = compiled(new URL('inside.ts', import.meta.url))
  const node = [process.execPath, '--enable-source-maps', inside, JSON.stringify(run)]
  const script = join(import.meta.dirname, 'sandbox.sh')
  // The fixtures load tap, which would end the run after 30 s.
  const env = { ...process.env, TAP_TIMEOUT: '0' }
  // Detached, so that Ctrl-C reaches only the caller, which still has cgroups to remove.
  const child = spawn('unshare', [...NAMESPACES, 'sh', script, ...node], { detached: true, env })
  for (const output of [child.stdout, child.stderr]) output.setEncoding('utf8').on('data', say)
  const end = () => child.stdin.destroy()
  signal?.addEventListener('abort', end)
  // A storm whose calm fails takes less than three minutes.
  const limit = setTimeout(end, (10 + 3 * options.minutes) * 60_000)
  const [code] = await once(child, 'close')
  clearTimeout(limit)
  for (const server of SERVERS) removeJobCgroups(join(root, server, 'jobs'))
  return { directory, isComplete: code === 0 }
}

function commitOf(project: string): string {
  const describe = ['-C', project, 'describe', '--always', '--dirty']
  return execFileSync('git', describe, { encoding: 'utf8' }).trim()
}
