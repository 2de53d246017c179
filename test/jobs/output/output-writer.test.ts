import assert from 'node:assert/strict'
import { appendFile, open, truncate } from 'node:fs/promises'
import { fc, runs } from '../../fixtures/properties.ts'
import t from 'tap'
import { LineCutter } from '../../../src/jobs/output/line-cutter.ts'
import type { OutputFiles } from '../../../src/jobs/output/output-files.ts'
import { OutputWriter } from '../../../src/jobs/output/output-writer.ts'
import { readLines } from '../../../src/jobs/output/read-lines.ts'
import { visibleLine } from '../../../src/jobs/output/redrawn-line.ts'
import { STREAM_RECORD, toBytes } from '../../../src/jobs/output/records.ts'
import { SkipStored, TextPieces } from '../../../src/jobs/output/output-collector.ts'
import type { JobOutput } from '../../../src/launcher/service/job.ts'
import {
  anyPrinted,
  cutAnew,
  NO_TEXT,
  plainLines,
  reading,
  storedText,
  withFiles,
} from '../../fixtures/jobs/output-files.ts'

/** Where a writer is interrupted in an append: in the stream record, in the output bytes, or in the index. */
type Broken = { readonly after: number; readonly at: 'record' | 'bytes' | 'index'; part: number }

const anyBroken: fc.Arbitrary<Broken> = fc.record({
  after: fc.nat(30),
  at: fc.constantFrom('record', 'bytes', 'index'),
  part: fc.nat(50_000),
})

const shown = (line: string): string => (line.includes('\r') ? visibleLine(line).trimEnd() : line)

const sizeOf = async (path: string): Promise<number> => {
  const file = await open(path)
  try {
    return (await file.stat()).size
  } finally {
    await file.close()
  }
}

/** Stores the output from its beginning. `broken` interrupts a write, as kill -9 does. */
async function tell(files: OutputFiles, printed: readonly JobOutput[], broken?: Broken) {
  const writer = await OutputWriter.open(files)
  const skip = new SkipStored(writer.stored)
  const text = new TextPieces()
  try {
    for (const [place, piece] of printed.entries()) {
      const fresh = skip.take(piece.type, text.bytes(piece))
      if (place !== broken?.after) await writer.add(piece.type, fresh).flush()
      else return await breakOff(files, { writer, piece, fresh, broken })
    }
  } finally {
    await writer.close()
  }
}

async function breakOff(
  files: OutputFiles,
  deps: { writer: OutputWriter; piece: JobOutput; fresh: Buffer; broken: Broken },
): Promise<void> {
  const { writer, piece, fresh, broken } = deps
  if (broken.at === 'index') {
    const before = await sizeOf(files.lines)
    await writer.add(piece.type, fresh).flush()
    // Keep none of the new index records, or a part of one.
    await truncate(files.lines, Math.min(await sizeOf(files.lines), before + (broken.part % 12)))
    return
  }
  const record = toBytes(STREAM_RECORD, [{ offset: writer.size, stream: piece.type }])
  if (broken.at === 'record') {
    return appendFile(files.streams, record.subarray(0, broken.part % (record.length + 1)))
  }
  await appendFile(files.streams, record)
  await appendFile(files.output, fresh.subarray(0, broken.part % (fresh.length + 1)))
}

t.test('stores each stream exactly, even if the writer is interrupted', async (t) => {
  const anyRun = fc.record({
    printed: anyPrinted,
    broken: fc.array(fc.tuple(anyBroken, fc.array(fc.nat(60_000), { maxLength: 5 })), {
      maxLength: 4,
    }),
  })
  await t.resolves(
    fc.assert(
      fc.property(anyRun, async ({ printed, broken }) => {
        await withFiles(async (files) => {
          for (const [breaking, places] of broken) {
            await tell(files, cutAnew(printed, places), breaking)
          }
          await tell(files, printed)
          const of = (type: string) => {
            const pieces = printed.filter((piece) => piece.type === type)
            return Buffer.from(pieces.map(({ output }) => output).join('')).toString('utf8')
          }
          const stored = await storedText(files)
          const expected = { ...NO_TEXT, stdout: of('stdout'), stderr: of('stderr') }
          if (printed.some(({ output }) => output !== '')) assert.deepEqual(stored, expected)
          await reading(files, async (reader) => {
            const size = await reader.size()
            const lines = plainLines(await reader.bytes(0, size))
            assert.equal(await reader.lines(size), lines.length)
            for (const from of [0, 1, Math.floor(lines.length / 2), lines.length]) {
              const read = await readLines(reader, from, 1000)
              assert.deepEqual(
                read.lines.map(({ text }) => text),
                lines
                  .slice(from, from + 1000)
                  .map((line) => shown(line.toString().replace(/\n$/, ''))),
              )
              assert.equal(read.total, lines.length)
            }
          })
        })
      }),
      { numRuns: runs(12) },
    ),
  )
})

t.test('finds the same lines no matter how the bytes are split', async (t) => {
  await t.resolves(
    fc.assert(
      fc.property(
        anyPrinted,
        fc.array(fc.integer({ min: 1, max: 9000 })),
        async (printed, steps) => {
          const bytes = Buffer.from(printed.map(({ output }) => output).join(''))
          const starts = [0]
          const cutter = new LineCutter()
          let at = 0
          for (const step of [...steps, bytes.length]) {
            cutter.push(bytes.subarray(at, at + step), (line, offset) => {
              assert.equal(line, starts.length)
              starts.push(offset)
            })
            at = Math.min(bytes.length, at + step)
          }
          const lines = plainLines(bytes)
          const expected = lines.reduce(
            (all, line) => [...all, (all.at(-1) ?? 0) + line.length],
            [0],
          )
          // The end of the last line starts a new line only if the line is complete.
          assert.deepEqual(
            starts,
            bytes.at(-1) === 10 ? expected : expected.slice(0, Math.max(1, lines.length)),
          )
          assert.equal(cutter.lines, lines.length)
        },
      ),
      { numRuns: runs(12) },
    ),
  )
})

t.test('finds a line of a long output by its number with the index', async (t) => {
  await withFiles(async (files) => {
    const writer = await OutputWriter.open(files)
    const line = (number: number) => `line ${number} ${'.'.repeat(number % 60)}\n`
    for (let begin = 0; begin < 100_000; begin += 1000) {
      const lines = Array.from({ length: 1000 }, (_, place) => line(begin + place))
      await writer
        .add(begin % 3000 === 0 ? 'stderr' : 'stdout', Buffer.from(lines.join('')))
        .flush()
    }
    await writer.close()
    await reading(files, async (reader) => {
      const { line: known } = (await reader.before(77_777)).current
      t.ok(77_777 - known < 3000, `the search starts near the line, at ${known}`)
      const { lines, total } = await readLines(reader, 77_777, 2)
      t.equal(total, 100_000)
      t.strictSame(
        lines.map(({ text }) => `${text}\n`),
        [line(77_777), line(77_778)],
      )
      const across = await readLines(reader, 2999, 2)
      t.strictSame(
        across.lines.map(({ type }) => type),
        ['stdout', 'stderr'],
      )
      t.strictSame((await readLines(reader, 100_000, 5)).lines, [], 'no lines after the last one')
    })
  })
})

t.test('a line written by both streams has the type mixed', async (t) => {
  await withFiles(async (files) => {
    const writer = await OutputWriter.open(files)
    await writer.add('stdout', Buffer.from('one\ntwo ')).flush()
    await writer.add('stderr', Buffer.from('and three\nfour\n')).flush()
    await writer.close()
    await reading(files, async (reader) => {
      t.strictSame((await readLines(reader, 0, 10)).lines, [
        { text: 'one', type: 'stdout' },
        { text: 'two and three', type: 'mixed' },
        { text: 'four', type: 'stderr' },
      ])
    })
  })
})
