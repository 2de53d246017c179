import t from 'tap'
import { awaitedByRuntime } from '../../../../src/launcher/plugins/local/images/runtime-processes.ts'

const LEADER = 10
const runtime = { command: 'crun', parent: LEADER }
const background = { command: 'sleep', parent: 11 }
const recording = { command: 'mv', parent: LEADER }
const measuring = { command: 'stat', parent: 12 }

for (const [title, processes, awaited] of [
  ['the runtime waits for programs in the background', [runtime, background], [background]],
  ['the commands that record the exit code are spared', [recording, measuring], []],
  ['they are also spared if the list still has the runtime', [runtime, recording], []],
] as const) {
  t.strictSame(awaitedByRuntime<typeof runtime>(processes, LEADER), awaited, title)
}
