// The ProxyCommand of ssh, as one small file in the folder of its key. Only this file of it accesses the process.
import { dirname } from 'node:path'
import { type Access, requireLogin } from '../../client/login.ts'
import { ACCESS_VARIABLE } from '../client-files.ts'
import { runProxy } from './proxy.ts'

/** How long the last data of an ssh that has ended may take to reach the session, in ms. */
const LAST_DATA_MS = 1000

const [, script = '', host = ''] = process.argv
// The terminal may be in raw mode, which needs the carriage return.
const say = (line: string) => void process.stderr.write(`atelier: ${line}\r\n`)
const exitSoon = () => setTimeout(() => process.exit(0), LAST_DATA_MS)
process.stderr.on('error', () => {})
process.stdout.on('error', exitSoon)
process.stdin.on('end', exitSoon).on('error', exitSoon)
// ssh sends SIGHUP right after its last data. Ctrl-C in sftp also sends SIGINT here, and must only cancel the transfer.
process.on('SIGHUP', exitSoon).on('SIGINT', () => {})
// While it waits for a session, the proxy does not read, and so would not notice that ssh has ended.
const { ppid } = process
setInterval(() => process.ppid !== ppid && exitSoon(), LAST_DATA_MS)

async function run(): Promise<void> {
  const folder = dirname(script)
  const given = process.env[ACCESS_VARIABLE]
  const access = given === undefined ? requireLogin(folder) : (JSON.parse(given) as Access)
  await runProxy({ host, access, folder, input: process.stdin, output: process.stdout, say })
}

run().then(
  () => process.exit(0),
  (error: Error) => {
    say(error.message)
    process.exit(1)
  },
)
