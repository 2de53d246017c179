import { fstatSync, writeFileSync } from 'node:fs'
import { Writable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { errorMessage, systemCode } from '../errors.ts'
import type { CliContext } from './context.ts'
import { EXIT } from './failure.ts'

/** The reader of our output may exit first, and the terminal may close. Neither is an error. */
const READER_GONE = new Set(['EPIPE', 'ECONNRESET', 'EIO'])

interface StandardOutput {
  readonly stdout: CliContext['stdout']
  /** Returns the exit code of a command, which fails with a message if its output was not written. */
  readonly finish: (exitCode: number) => Promise<number>
}

/** Watches the output streams of the process for errors. */
export function standardOutput(streams: Pick<NodeJS.Process, 'stdout' | 'stderr'>): StandardOutput {
  const { fd } = streams.stdout
  const isFile = fstatSync(fd).isFile()
  const stdout = isFile ? toFile(fd) : streams.stdout
  let failure: unknown
  streams.stderr.on('error', () => undefined)
  stdout.on('error', (error) => {
    if (isFile || !READER_GONE.has(systemCode(error) ?? '')) failure ??= error
  })
  return {
    stdout,
    async finish(exitCode) {
      // A stream reports its error after the write.
      await nextTurn()
      if (failure === undefined) return exitCode
      streams.stderr.write(`atelier: The output is incomplete: ${errorMessage(failure)}\n`)
      return exitCode || EXIT.error
    },
  }
}

/** Node's own stream ignores a write of which only a part fits on the disk. */
function toFile(descriptor: number): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        writeFileSync(descriptor, chunk)
      } catch (error) {
        return done(error as Error)
      }
      done()
    },
  })
}
