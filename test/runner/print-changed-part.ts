// Prints the part of the long tests whose code has changed last. .ci/run runs that part.
import { execFileSync } from 'node:child_process'
import { changedPart } from './long-parts.ts'

const options = ['--max-count=500', '--no-merges', '--name-only', '--format=%x00']
const log = execFileSync('git', ['log', ...options], { encoding: 'utf8', maxBuffer: 2 ** 28 })
const part = changedPart(log.split('\0').map((files) => files.split('\n')))
if (part === undefined) throw new Error('No recent commit has changed a path of long-parts.ts.')
process.stdout.write(`${part}\n`)
