import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Processes } from './processes.ts'

/** The programs and files of a benchmark run. `clear` removes all of them. */
export class Workplace {
  readonly processes = new Processes()
  readonly directory = mkdtempSync(join(tmpdir(), 'atelier-bench-'))
  readonly #cleanUps: (() => void)[] = []

  /** Creates a new folder. */
  folder(name: string): string {
    const path = join(this.directory, name)
    mkdirSync(path, { recursive: true, mode: 0o755 })
    return path
  }

  /** Registers a synchronous function that removes something outside the folder, after the programs have ended. */
  onClear(cleanUp: () => void): void {
    this.#cleanUps.push(cleanUp)
  }

  /** Ends all programs and removes all files. Runs synchronously, so that a process can call it when it exits. */
  clear(): void {
    this.processes.killAll(this.directory)
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp()
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }
}

/** Returns a free TCP port, for programs that cannot choose a port themselves. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = server.address()
  server.close()
  await once(server, 'close')
  if (address === null || typeof address === 'string') throw new Error('no TCP address')
  return address.port
}
