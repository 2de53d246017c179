import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { KEPT_OUTPUT_ENVIRONMENT } from '../../../src/sessions/ides/jupyter/kept-output/kept-output.ts'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const DRIVER = pathOf('fixtures/ask-runs.py')
const MODULES = pathOf('../../../src/sessions/ides/jupyter/kept-output')

function ask(question: object): unknown {
  const options = { input: JSON.stringify(question), maxBuffer: 1e8, encoding: 'utf8' } as const
  return JSON.parse(execFileSync('/usr/bin/python3', ['-B', '-S', DRIVER, MODULES], options))
}

const print = (text: string, widget?: string) => ['stream', { name: 'stdout', text }, widget]
const textsOf = (...messages: unknown[]) =>
  (ask({ messages }) as { text: string }[]).map(({ text }) => text)

t.test('progress bars overwrite their line, also across messages', async (t) => {
  const parts = ['one\r\n10 %', '\r', '9', '9\nab\b', 'c']
  t.strictSame(textsOf(...parts.map((part) => print(part))), ['one\n99 %\nac'])
})

t.test('a clear that waits keeps the output until more comes', async (t) => {
  const clear = ['clear_output', { wait: true }]
  t.strictSame(textsOf(print('a'), clear, print('b'), print('c'), clear), ['bc'])
})

t.test('an Output widget clears only its own output', async (t) => {
  const clear = ['clear_output', { wait: false }, 'w']
  t.strictSame(textsOf(print('cell '), print('old', 'w'), clear, print('new', 'w')), ['cell new'])
})

t.test('huge output keeps its beginning and its end, and marks the gap', async (t) => {
  const [start = '', gap, end = ''] = textsOf(
    print('first\n'),
    print(`${'x'.repeat(99)}\n`.repeat(70_000)),
    print('last\n'),
  )
  t.ok(start.startsWith('first\n') && end.endsWith('last\n'))
  t.match(gap, 'left out a part')
  t.equal(Math.round((start.length + end.length) / 1e6), 5)
})

const cell = (source: string, id?: string) => ({ id, source, cell_type: 'code', metadata: {} })
const PLACES = [
  {
    name: 'unsaved code replaces what the page had loaded',
    cells: [cell('old', 'a')],
    runs: [{ cell: 'a', code: 'new', source: 'old' }],
    expected: { placed: [0], sources: ['new'] },
  },
  {
    name: 'an edit by another tab stays',
    cells: [cell('theirs', 'a')],
    runs: [{ cell: 'a', code: 'new', source: 'old' }],
    expected: { placed: [], sources: ['theirs'] },
  },
  {
    name: 'an edit that was saved during the run stays, and gets the output',
    cells: [cell('edited', 'a')],
    runs: [{ cell: 'a', code: 'ran', source: 'edited', is_outdated: true }],
    expected: { placed: [0], sources: ['edited'] },
  },
  {
    name: 'a deleted cell does not come back',
    cells: [cell('other', 'b')],
    runs: [{ cell: 'a', code: 'ran', is_outdated: true }],
    expected: { placed: [], sources: ['other'] },
  },
  {
    name: 'unsaved cells get their places',
    cells: [cell('1', 'a'), cell('4', 'd')],
    runs: [
      { cell: 'c', code: '3', index: 1 },
      { cell: 'b', code: '2', index: 1 },
    ],
    expected: { placed: [2, 1], sources: ['1', '2', '3', '4'] },
  },
  {
    name: 'equal cells without ids are told apart by their position',
    cells: [cell('fit()'), cell('x'), cell('fit()')],
    runs: [{ cell: 'c', code: 'fit()', source: 'fit()', index: 2 }],
    expected: { placed: [2], sources: ['fit()', 'x', 'fit()'] },
  },
]

for (const { name, cells, runs, expected } of PLACES) {
  t.test(`in the file, ${name}`, async (t) => {
    t.strictSame(ask({ notebook: { nbformat_minor: 5, cells }, runs }), expected)
  })
}

t.test("the extensions leave room below Linux's limit of 128 KiB for a variable", async (t) => {
  const size = Buffer.byteLength(KEPT_OUTPUT_ENVIRONMENT.ATELIER_OUTPUT_FILES)
  t.ok(size < 96 * 1024, `they have ${size} bytes`)
})
