// The front of an RStudio session: the first process of the session, which runs as its user. Only this file of it accesses the process.
import { runFront } from './front.ts'
import type { FrontSettings } from './protocol.ts'

const [settings = '', folder = '', hostRoot = ''] = process.argv.slice(2)
const { ATELIER_NODE_OPTIONS: nodeOptions, ...environment } = process.env
const stop = new AbortController()
for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.on(name, () => stop.abort())
// Without a listener, SIGUSR1 would open Node's debugger on a port that all accounts can use.
for (const name of ['SIGUSR1', 'SIGUSR2'] as const) process.on(name, () => {})
// A full disk under the log must not end the session.
process.stderr.on('error', () => {})

runFront({
  settings: JSON.parse(settings) as FrontSettings,
  folder,
  hostRoot,
  environment: { ...environment, ...(nodeOptions && { NODE_OPTIONS: nodeOptions }) },
  stop: stop.signal,
  log: (line) => void process.stderr.write(`${line}\n`),
}).then(
  (exitCode) => process.exit(exitCode),
  (error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error)
    process.stderr.write(`RStudio cannot start. ${reason}\n`)
    process.exit(1)
  },
)
