import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import type { Workplace } from '../workplace.ts'
import type { Command } from './lossy-network.ts'

const MEMBER = fileURLToPath(new URL('./member.js', import.meta.url))
/** The Go source code, which the build does not copy to `dist`. */
const MEMBERLIST = fileURLToPath(new URL('../../../bench/gossip/memberlist', import.meta.url))

/** A gossip implementation. */
export interface GossipContender {
  readonly name: string
  /** Runs a member. Further arguments are its name and its seed, which is empty for the first member. */
  readonly command: Command
}

/** Returns Atelier, and memberlist if Go can build it. */
export async function gossipContenders(workplace: Workplace): Promise<readonly GossipContender[]> {
  const ours: GossipContender = { name: 'atelier', command: [process.execPath, MEMBER] }
  const binary = join(workplace.folder('memberlist'), 'member')
  return (await builds(binary)) ? [ours, { name: 'memberlist', command: [binary] }] : [ours]
}

/** Builds memberlist. Returns false if Go or memberlist is not available; the table then omits this contender. */
async function builds(binary: string): Promise<boolean> {
  const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/local/go/bin` }
  return promisify(execFile)('go', ['build', '-o', binary, '.'], { cwd: MEMBERLIST, env }).then(
    () => true,
    () => false,
  )
}
