import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runtimeId } from './archive.ts'

/** Tests run this file from src/, and everything else from dist/src/. */
const DIST = import.meta.url.endsWith('.ts') ? '../../../dist' : '../../..'
const dist = fileURLToPath(new URL(DIST, import.meta.url))
const archive = readFileSync(join(dist, 'src/runtime.json'))

/**
 * The runtime of this build: the folder of the programs with which sessions and jobs start. packaging/runtime.js builds it. It is
 * read when this module loads, because an upgrade replaces the files while this process runs.
 */
export const OWN_RUNTIME = {
  id: runtimeId(archive),
  archive,
  /** The folder in which the runtime has its id as its name. */
  parent: join(dist, 'runtime'),
  /** The text of receiver.ts. */
  receiver: readFileSync(join(dist, 'src/runtime-receiver.js'), 'utf8'),
} as const
