import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import type { Action } from '../lab.ts'
import { marksIn, readMark } from '../marks.ts'

/** Makes a backup while people work, and searches it for secrets. */
export const backUp: Action = {
  weight: 2,
  async run({ lab: { run, site, recorder }, random, about }) {
    const server = random.pick(site.servers)
    const file = join(run.root, 'lab.backup.gz')
    about(server.name)
    await server.command('backup', file)
    const marks = marksIn(gunzipSync(await readFile(file)).toString())
    await rm(file)
    for (const mark of marks.filter((each) => readMark(each).kind === 'secret')) {
      recorder.add('sighting', { mark, source: 'table', where: 'of a backup' })
    }
  },
}
