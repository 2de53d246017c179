// The ProxyCommand of ssh, as one small file in the folder of its key. Only this file of it accesses the process.
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Access, requireLogin } from '../../client/login.ts'
import { ACCESS_VARIABLE, FILES } from '../client-files.ts'
import { Messages, refusal } from './messages.ts'
import { runProxy } from './proxy.ts'

/** How long the last data of an ssh that has ended may take to reach the session, in ms. */
const LAST_DATA_MS = 1000

const [, script = '', host = ''] = process.argv
const { ppid, stdin: input, stdout: output } = process
const messages = new Messages()
const exitSoon = () => setTimeout(() => process.exit(0), LAST_DATA_MS)
// Only the pipes show that ssh has ended. With -f or ControlPersist, it leaves our process group and outlives our parent.
output.on('error', exitSoon)
input.on('end', exitSoon).on('error', exitSoon)
for (const name of ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTSTP']) process.on(name, () => {})
setInterval(() => process.ppid !== ppid && messages.close(), LAST_DATA_MS)

function readAccess(folder: string): Access {
  const given = process.env[ACCESS_VARIABLE]
  if (given === undefined) return requireLogin(folder)
  const authorities = readFileSync(join(folder, FILES.authorities), 'utf8') || undefined
  return { ...(JSON.parse(given) as Access), authorities }
}

async function run(): Promise<void> {
  const folder = dirname(script)
  const { print, warn } = messages
  await runProxy({ host, access: readAccess(folder), folder, input, output, print, warn })
}

run().then(
  () => process.exit(0),
  (error: Error) => {
    if (messages.isDiscarded && output.bytesWritten === 0) {
      output.write(refusal(error.message))
      return void input.resume()
    }
    // After ssh has ended, `atelier ssh` revokes the token with which the last data is sent.
    if (!input.readableEnded) messages.print(error.message)
    process.exit(1)
  },
)
