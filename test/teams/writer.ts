import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { tryOr } from '../../src/system/fallbacks.ts'
import { programText } from '../../src/system/program-text.ts'
import { as, type Person } from './team-disk.ts'

const SCRIPT = programText(new URL('keep-writing.sh', import.meta.url))

/**
 * Calls `act` while a program of this person saves files in a folder, and with `log` also appends to an open file.
 * `lostIn` returns the saved results that a person finds in none of the given folders.
 */
export async function whileWriting<T>(
  { person, folder, kind }: { person: Person; folder: string; kind: 'files' | 'log' },
  act: () => T | Promise<T>,
) {
  // The program enters the folder itself, because NFS refuses root.
  const words = ['-c', `cd "$0" || exit\n${SCRIPT}`, folder, kind]
  const { uid, gid } = person
  const child = spawn('/bin/sh', words, { uid, gid, stdio: ['ignore', 'pipe', 'ignore'] })
  const closed = once(child, 'close')
  let printed = ''
  child.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()))
  await Promise.race([once(child.stdout, 'data'), closed])
  if (printed === '') throw new Error(`The program cannot write in ${folder}.`)
  const result = await Promise.resolve()
    .then(act)
    .finally(() => child.kill() && closed)
  const saved = printed.split('\n').slice(1, -1)
  const isIn = (place: string, [what, id]: readonly string[]) => {
    const path = join(place, what === 'line' ? 'writer-log' : `writer-${id}`)
    return tryOr(() => readFileSync(path, 'utf8'), '').includes(`${id}\n`)
  }
  const lostIn = (reader: Person, ...places: string[]) =>
    as(reader, () => saved.filter((each) => !places.some((place) => isIn(place, each.split(' ')))))
  return { result, lostIn }
}
