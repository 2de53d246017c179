// The front of an app: the first process of its session, which runs as the user. Only this file of it accesses the process.
import { runFront } from './front.ts'
import type { FrontSettings } from './protocol.ts'

const [settings = '', script = ''] = process.argv.slice(2)
const { ATELIER_NODE_OPTIONS: nodeOptions, ...environment } = process.env
// A stop reaches all processes of the session, and the front ends with its app. Without a listener, SIGUSR1 would open
// Node's debugger on a port that all accounts can use.
for (const name of ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const)
  process.on(name, () => {})
// A full disk under the log must not end the session.
process.stderr.on('error', () => {})
// Nor must an odd response of the app.
process.on('uncaughtException', (error) => void process.stderr.write(`atelier: ${String(error)}\n`))

runFront({
  settings: JSON.parse(settings) as FrontSettings,
  script,
  environment: { ...environment, ...(nodeOptions && { NODE_OPTIONS: nodeOptions }) },
  uid: process.getuid?.() ?? 0,
  log: (line) => void process.stderr.write(`${line}\n`),
}).then(
  (exitCode) => process.exit(exitCode),
  (error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error)
    process.stderr.write(`The app cannot start. ${reason}\n`)
    process.exit(1)
  },
)
