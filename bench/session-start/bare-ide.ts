import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { startBare } from '../job-start/bare-start.ts'
import { jobAccount } from '../job-start/job-account.ts'
import { type Moments, standInMoments } from './stand-in-moments.ts'
import { standInScript } from './started-atelier.ts'

/**
 * Starts the fake IDE without Atelier, in a login shell of the account of sessions. Returns the time until the IDE can
 * answer, in ms. Throws after 30 seconds.
 */
export async function timeBareIde(moments: string): Promise<number> {
  const name = `bare-${crypto.randomUUID().slice(0, 8)}`
  const options = `'--ServerApp.sock=${join(moments, name)}' --ServerApp.base_url=/s/${name}/`
  const script = `set -- ${options}; ${standInScript(moments)}`
  const account = await jobAccount()
  const spawned = performance.timeOrigin + performance.now()
  const bare = await startBare({ script }, account, { login: true })
  try {
    const file = standInMoments(moments, name)
    for (const begin = performance.now(); performance.now() - begin < 30_000; await delay(20)) {
      const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
      if (text !== '') return (JSON.parse(text) as Moments).answering - spawned
    }
    throw new Error('the bare IDE has not answered within half a minute')
  } finally {
    await bare.kill()
  }
}
