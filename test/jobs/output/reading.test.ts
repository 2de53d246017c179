import assert from 'node:assert/strict'
import { fc, runs } from '../../fixtures/properties.ts'
import t from 'tap'
import { followOutput, type OutputEvent } from '../../../src/jobs/output/follow-output.ts'
import { OutputReader } from '../../../src/jobs/output/output-reader.ts'
import { OutputWriter } from '../../../src/jobs/output/output-writer.ts'
import { searchLines, type FoundLines } from '../../../src/jobs/output/search-lines.ts'
import type { OutputFiles } from '../../../src/jobs/output/output-files.ts'
import { contentDisposition } from '../../../src/api/jobs/job-download.ts'
import { anyPrinted, plainLines, reading, withFiles } from '../../fixtures/jobs/output-files.ts'
import { strictly } from '../../fixtures/strictly.ts'

const search = { from: 0, limit: 100, isCaseSensitive: false, isOver: () => false }

async function store(files: OutputFiles, text: string): Promise<void> {
  const writer = await OutputWriter.open(files)
  // Write in pieces, like a running job.
  for (let at = 0; at < text.length; at += 1000) {
    await writer.add('stdout', Buffer.from(text.slice(at, at + 1000))).flush()
  }
  await writer.close()
}

const found = ({ matches }: FoundLines) => matches.map(({ line, text }) => [line, text])

t.test('finds a text in all lines, even across the boundary of two pieces', async (t) => {
  await withFiles(async (files) => {
    const filler = `${'.'.repeat(99)}\n`.repeat(10_000)
    await store(files, `Äpfel one\n${filler}äpfel two\n${filler}${'x'.repeat(980)}ÄPFEL three`)
    await reading(files, async (reader) => {
      const all = await searchLines(reader, { ...search, text: 'äpfel' })
      t.strictSame(found(all), [
        [0, 'Äpfel one'],
        [10_001, 'äpfel two'],
        [20_002, `${'x'.repeat(980)}ÄPFEL three`],
      ])
      t.equal(all.next, null)
      const exact = { ...search, text: 'äpfel', isCaseSensitive: true }
      t.strictSame(found(await searchLines(reader, exact)), [[10_001, 'äpfel two']])
      t.strictSame(
        found(await searchLines(reader, { ...search, text: 'one\n.' })),
        [],
        'a match cannot span lines',
      )
      t.strictSame(
        found(await searchLines(reader, { ...search, text: 'a.*l' })),
        [],
        'the text is not a pattern',
      )
    })
  })
})

t.test('a search can continue after it reached its limit of matches or time', async (t) => {
  await withFiles(async (files) => {
    await store(files, Array.from({ length: 100_000 }, (_, line) => `line ${line}\n`).join(''))
    await reading(files, async (reader) => {
      const lines: number[] = []
      let asked = 0
      for (let from: number | null = 0; from !== null; asked++) {
        const some: FoundLines = await searchLines(reader, {
          ...search,
          text: '77',
          from,
          limit: 500,
          isOver: () => true,
        })
        lines.push(...some.matches.map(({ line }) => line))
        from = some.next
      }
      const expected = Array.from({ length: 100_000 }, (_, line) => line)
      t.strictSame(
        lines,
        expected.filter((line) => String(line).includes('77')),
      )
      t.ok(asked > 5, `${asked} requests`)
    })
  })
})

t.test('a client that reconnects at its last position gets each byte once', async (t) => {
  const anyRun = fc.record({ printed: anyPrinted, leaves: fc.array(fc.nat(4), { maxLength: 5 }) })
  const property = fc.property(anyRun, async ({ printed, leaves }) => {
    await withFiles(async (files) => {
      const writer = await OutputWriter.open(files)
      let isComplete = false
      const writing = (async () => {
        for (const { type, output } of printed) await writer.add(type, Buffer.from(output)).flush()
        await writer.close()
        isComplete = true
      })()
      let text = ''
      let at = 0
      let last: OutputEvent | undefined
      for (const leave of [...leaves, Infinity]) {
        const leaving = new AbortController()
        const events = followOutput({
          open: () => OutputReader.open(files),
          from: at,
          isComplete: async () => isComplete,
          signal: leaving.signal,
        })
        let count = 0
        for await (const event of events) {
          last = event
          if (event.kind === 'output') {
            assert.equal(event.reported.from, at)
            at = event.reported.to
            text += event.reported.pieces.map((piece) => piece.text).join('')
          }
          if (count++ >= leave) break
        }
      }
      await writing
      const bytes = Buffer.from(printed.map(({ output }) => output).join(''))
      assert.equal(text, bytes.toString())
      assert.equal(at, bytes.length)
      if (last?.kind === 'size') {
        const lines = plainLines(bytes).length
        assert.deepEqual(last.size, { lines, bytes: bytes.length, complete: true })
      }
    })
  })
  await t.resolves(fc.assert(property, { numRuns: runs(8) }))
})

t.test('output starts at the next complete character', async (t) => {
  await withFiles(async (files) => {
    await store(files, '€uro')
    const events: OutputEvent[] = []
    const signal = new AbortController().signal
    const parts = { open: () => OutputReader.open(files), isComplete: async () => true, signal }
    for await (const event of followOutput({ ...parts, from: 1 })) events.push(event)
    t.match(
      events,
      strictly([
        { kind: 'size', size: { lines: 1, bytes: 6, complete: true } },
        { kind: 'output', reported: { from: 3, to: 6, pieces: [{ type: 'stdout', text: 'uro' }] } },
      ]),
    )
  })
})

t.test('the file name of a download contains only safe characters', async (t) => {
  const name = (of: string) =>
    /filename="(.*)"/.exec(contentDisposition({ id: 'id1', name: of }))?.[1]
  t.equal(name('Fit model.R'), 'Fit-model.R-id1.txt')
  t.equal(name('../../etc/passwd'), 'etc-passwd-id1.txt')
  t.equal(name('a"; x=\r\n<b>\0'), 'a-x-b-id1.txt')
  t.equal(name('日本'), 'job-id1.txt')
})
