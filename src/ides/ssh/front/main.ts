// The SSH front of a session, which runs as the user. Only this file of it accesses the process.
import { runFront } from './front.ts'

const { ATELIER_NODE_OPTIONS: nodeOptions, ...environment } = process.env
// Schedulers warn with these signals. Without a listener, SIGUSR1 would open Node's debugger on a port that all accounts can use.
for (const name of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) process.on(name, () => {})
// A full disk under the log must not end the connections.
process.stderr.on('error', () => {})

runFront(
  { ...environment, ...(nodeOptions && { NODE_OPTIONS: nodeOptions }) },
  process.argv[2],
).then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
    process.exit(1)
  },
)
