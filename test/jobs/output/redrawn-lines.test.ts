import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import t from 'tap'
import { BufferedLines } from '../../../src/jobs/output/buffered-lines.ts'
import { OutputCollector } from '../../../src/jobs/output/output-collector.ts'
import { OutputWriter } from '../../../src/jobs/output/output-writer.ts'
import { readLines } from '../../../src/jobs/output/read-lines.ts'
import { shortenedLine, visibleLine } from '../../../src/jobs/output/redrawn-line.ts'
import { NO_BYTES } from '../../../src/jobs/output/output-streams.ts'
import { LINE_RECORD } from '../../../src/jobs/output/records.ts'
import { type FoundLines, searchLines } from '../../../src/jobs/output/search-lines.ts'
import type { JobOutput } from '../../../src/launcher/service/job.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { fc, runs } from '../../fixtures/properties.ts'
import { reading, withFiles } from '../../fixtures/jobs/output-files.ts'

const RED = '\u001b[31m'
const RESET = '\u001b[0m'

t.test('new text after a carriage return replaces the old one only as far as it reaches', (t) => {
  t.equal(visibleLine('abcdef\rxy'), 'xycdef')
  t.equal(visibleLine('abcdef\rxy\r1'), '1ycdef')
  t.equal(visibleLine('half done\r'), 'half done', 'nothing was written after it')
  t.equal(visibleLine('\rstep 1\rstep 2'), 'step 2')
  t.equal(visibleLine('äöü€\r1'), '1öü€')
  t.equal(visibleLine('abcdef\r\u001b[Kxy'), '\u001b[Kxy', 'the program erased the line')
  t.equal(visibleLine(`${RED}abcdef${RESET}\rxy`), `xy${RESET}${RED}cdef${RESET}`, 'colours stay')
  t.end()
})

/** Shows a line as a terminal does: a simple reference implementation. */
function terminal(line: string): string {
  const cells: string[] = []
  let column = 0
  for (const letter of line) {
    if (letter === '\r') column = 0
    else cells[column++] = letter
  }
  return cells.join('')
}

t.test('shows any line as a terminal does, also after it was shortened', async (t) => {
  const anyLine = fc
    .array(fc.constantFrom('a', 'bc', 'é', '😀', '\r', '\r', 'long text'))
    .map((all) => all.join(''))
  const property = fc.property(anyLine, anyLine, (line, more) => {
    assert.equal(visibleLine(line), terminal(line))
    assert.equal(visibleLine(shortenedLine(line) + more), terminal(line + more))
  })
  await t.resolves(fc.assert(property, { numRuns: runs(300) }))
})

t.test(
  'a line that is redrawn 120,000 times is one line, while it grows and afterwards',
  async (t) => {
    await withFiles(async (files) => {
      const writer = await OutputWriter.open(files)
      await writer.add('stdout', Buffer.from('begin\n')).flush()
      await writer.add('stderr', Buffer.from('a long first state of this line')).flush()
      for (let step = 0; step < 120_000; step += 1000) {
        const steps = Array.from({ length: 1000 }, (_, more) => `\rstep ${step + more} of 120000`)
        await writer.add('stderr', Buffer.from(steps.join(''))).flush()
        if (step % 20_000 !== 0) continue
        await reading(files, async (reader) => {
          const { lines, total } = await readLines(reader, 0, 200)
          t.equal(total, 2)
          t.match(lines[1], { type: 'stderr', text: new RegExp(`^step ${step + 999} of 120000`) })
        })
      }
      await writer.add('stderr', Buffer.from('\n')).flush()
      await writer.add('stdout', Buffer.from('accuracy 0.93\n')).flush()
      await writer.close()
      await reading(files, async (reader) => {
        const { lines, total } = await readLines(reader, 0, 200)
        const state = 'step 119999 of 120000 this line'
        t.strictSame(lines, [
          { text: 'begin', type: 'stdout' },
          { text: state, type: 'stderr' },
          { text: 'accuracy 0.93', type: 'stdout' },
        ])
        t.equal(total, 3)
        t.equal((await readLines(reader, 2, 1)).lines[0]?.text, 'accuracy 0.93')
        const search = { from: 0, limit: 10, isCaseSensitive: true, isOver: () => false }
        const { matches } = await searchLines(reader, { ...search, text: '120000 this' })
        t.strictSame(matches, [{ line: 1, text: state }])
        t.strictSame((await searchLines(reader, { ...search, text: 'step 5 of' })).matches, [])
      })
    })
  },
)

t.test('each request of a search advances, also through a long progress bar', async (t) => {
  await withFiles(async (files) => {
    const bar = (name: string) => `${'\r10 % done'.repeat(100_000)}\r${name} finished`
    const writer = await OutputWriter.open(files)
    const text = `${bar('first')}\nunfinished\n${bar('second')}\n${bar('third')}`
    await writer.add('stdout', Buffer.from(text)).flush()
    await writer.close()
    const search = { text: 'finished', limit: 10, isCaseSensitive: true, isOver: () => true }
    const requireAllMatches = () =>
      reading(files, async (reader) => {
        const matches: string[] = []
        for (let from: number | null = 0; from !== null;) {
          const found: FoundLines = await searchLines(reader, { ...search, from })
          matches.push(...found.matches.map((match) => `${match.line} ${match.text}`))
          assert.ok(found.next === null || found.next > from, `it stays at line ${from}`)
          assert.ok(found.next === null || found.next <= 3, 'the last line may still grow')
          from = found.next
        }
        const all = ['0 first finished', '1 unfinished', '2 second finished', '3 third finished']
        t.strictSame(matches, all)
      })
    await requireAllMatches()
    // A full disk can leave the index incomplete.
    await writeFile(files.lines, (await readFile(files.lines)).subarray(0, LINE_RECORD.size))
    await requireAllMatches()
  })
})

t.test('each stream has its own lines, but a message can replace a progress bar', async (t) => {
  await withFiles(async (files) => {
    const printed: readonly JobOutput[] = [
      { type: 'stderr', output: '\r10 %' },
      { type: 'stdout', output: 'one\n' },
      { type: 'stderr', output: `\r20 %\r${' '.repeat(20)}\r` },
      { type: 'stdout', output: 'two\n' },
      { type: 'stderr', output: '\r30 %' },
      { type: 'stdout', output: '\nthree\n' },
    ]
    const launcher = {
      get: async () => undefined,
      async *output(): AsyncGenerator<JobOutput> {
        yield* printed
      },
    }
    const room = async () => ({ bytes: 1e9, cause: '' })
    const parts = { id: 'job', runId: 'L1', files, launcher, room, log: silent }
    await new OutputCollector(parts).start()
    await reading(files, async (reader) => {
      t.strictSame((await readLines(reader, 0, 200)).lines, [
        { text: '10 %', type: 'stderr' },
        { text: 'one', type: 'stdout' },
        { text: 'two', type: 'stdout' },
        { text: '30 %', type: 'stderr' },
        { text: 'three', type: 'stdout' },
      ])
    })
  })
})

t.test('the outputs of release 0.1.0-early.1 keep their line numbers', async (t) => {
  await withFiles(async (files) => {
    const writer = await OutputWriter.open(files)
    await writer.add('stderr', Buffer.from(`${'\rstep'.repeat(4000)}\nend\n`)).flush()
    await writer.close()
    // This release writes no record for the first line.
    const lines = await readFile(files.lines)
    await writeFile(files.lines, lines.subarray(12))
    const again = await OutputWriter.open(files)
    await again.add('stderr', Buffer.from(`${'\rstep'.repeat(4000)}\nend\n`)).flush()
    await again.close()
    await reading(files, async (reader) => {
      const { lines: read, total } = await readLines(reader, 0, 200)
      t.equal(total, 8, 'a line of 20,000 bytes is split into three')
      t.strictSame(read.map(({ text }) => text).filter((text) => text === 'end').length, 2)
    })
  })
})

t.test('holds back the beginning of a line whose rest is in the buffer of the program', (t) => {
  const lines = new BufferedLines(NO_BYTES)
  const take = (text: string) => lines.take('stdout', Buffer.from(text)).toString()
  t.equal(take('Continue? '), 'Continue? ', 'a question is shown')
  t.equal(take(`${'x'.repeat(4080)}\nline`), `${'x'.repeat(4080)}\nline`, 'not a whole buffer')
  t.equal(take(`${'x'.repeat(4090)}\n`), `${'x'.repeat(4090)}\n`)
  t.equal(take('y'.repeat(6)), '', 'the end of a buffer')
  t.equal(take(' 1\nlast'), 'yyyyyy 1\nlast')
  t.end()
})
