import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import t from 'tap'
import { decodeFrames, encodeFrames } from '../../../src/jobs/output/output-frame.ts'
import { CHUNK } from '../../../src/jobs/output/output-reader.ts'
import { OutputWriter } from '../../../src/jobs/output/output-writer.ts'
import { readFrames } from '../../../src/jobs/output/read-frames.ts'
import { reading, withFiles } from '../../fixtures/jobs/output-files.ts'
import { fc, runs } from '../../fixtures/properties.ts'

type Written = readonly (readonly [stream: 'stdout' | 'stderr', bytes: Buffer])[]

/** Stores an output, and returns the body that a node sends for it. */
async function bodyOf(written: Written): Promise<Buffer> {
  let parts: Buffer[] = []
  await withFiles(async (files) => {
    const writer = await OutputWriter.open(files)
    for (const [stream, bytes] of written) await writer.add(stream, bytes).flush()
    await writer.close()
    await reading(files, async (reader) => {
      parts = await Array.fromAsync(encodeFrames(readFrames(reader, 0)))
    })
  })
  return Buffer.concat(parts)
}

function decode(body: Buffer, chunkSize = body.length) {
  const chunks = Array.from({ length: Math.ceil(body.length / chunkSize) }, (_, index) =>
    body.subarray(index * chunkSize, (index + 1) * chunkSize),
  )
  return Array.fromAsync(decodeFrames(Readable.from(chunks)))
}

t.test('frames return the bytes of each stream, however the body is split', async () => {
  const bytes = fc.uint8Array({ minLength: 1 }).map((array) => Buffer.from(array))
  const anyWritten = fc.array(fc.tuple(fc.constantFrom('stdout', 'stderr'), bytes))
  const property = fc.asyncProperty(
    anyWritten,
    fc.integer({ min: 1, max: 300 }),
    async (start, chunkSize) => {
      const written: Written = [...start, ['stdout', Buffer.from('end\n')]]
      const pieces = (await decode(await bodyOf(written), chunkSize)).flatMap(
        (frame) => frame.pieces,
      )
      for (const stream of ['stdout', 'stderr']) {
        assert.deepEqual(
          Buffer.concat(pieces.filter(({ type }) => type === stream).map((piece) => piece.bytes)),
          Buffer.concat(written.filter(([type]) => type === stream).map(([, each]) => each)),
        )
      }
    },
  )
  await fc.assert(property, { numRuns: runs(30) })
})

t.test(
  'a frame ends after a whole character, and a frame that is cut off is dropped',
  async (t) => {
    const text = Buffer.from(`${'a'.repeat(CHUNK - 1)}äö`)
    const body = await bodyOf([['stdout', text.subarray(0, -1)]])
    const ends = async (sent: Buffer) => (await decode(sent)).map(({ to }) => to)
    t.strictSame(await ends(body), [CHUNK - 1, CHUNK + 1])
    t.strictSame(await ends(body.subarray(0, -1)), [CHUNK - 1])
  },
)
