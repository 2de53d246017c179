// The process of a run, inside the namespaces of sandbox.sh. Its argument is a `Run` as JSON.
import { mkdir } from 'node:fs/promises'
import { copyProgram } from '../../src/supervisor/program-copy.ts'
import { ensureAccount } from '../../src/system/accounts/accounts.ts'
import { BUILT_PROGRAM } from '../fixtures/cluster.ts'
import { programOf } from '../fixtures/releases/releases.ts'
import { Recorder } from './history.ts'
import { runLab } from './lab/run-lab.ts'
import { runCluster } from './run-cluster.ts'
import type { Run } from './sandbox.ts'

// The caller ends a run by closing this input, which also happens if the caller is killed.
process.stdin.on('end', () => process.exit(1)).resume()
process.prependListener('uncaughtException', giveUp).prependListener('unhandledRejection', giveUp)
await runScenario(JSON.parse(process.argv[2] ?? '') as Run).catch(giveUp)
process.exit(0)

function giveUp(error: unknown): never {
  process.stderr.write(`The run cannot continue: ${(error as Error).stack}\n`)
  process.exit(1)
}

async function runScenario(run: Run): Promise<void> {
  const { root, release, directory, scenario = 'cluster' } = run
  const recorder = new Recorder(directory)
  await mkdir(root)
  await ensureAccount('atelier', 'service')
  const script = release === undefined ? BUILT_PROGRAM : programOf(release)
  // With a copy, the checkout can be built again during a run.
  const program = await copyProgram({ script, data: root, onCopy: () => undefined })
  await (scenario === 'cluster' ? runCluster : runLab)(run, program, recorder)
}
