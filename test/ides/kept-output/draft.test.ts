import { readFileSync } from 'node:fs'
import { runInThisContext } from 'node:vm'
import t from 'tap'

interface Sent {
  readonly isEdited: boolean
  readonly withdrawn: readonly string[]
  readonly cells: readonly { run?: string; savedAt?: number; cell: { outputs?: string[] } }[]
}

interface Draft {
  markOfRun(cell: string): { isSaved: boolean }
  show(cell: string, run: object): void
  send(post: (draft: Sent) => Promise<object>): Promise<void> | undefined
  whileSaving(save: () => Promise<void>, hash: () => string): Promise<void>
  recover(notebook: object): void
}

const SCRIPT = new URL('../../../src/ides/jupyter/kept-output/draft.js', import.meta.url)
const PageDraft = runInThisContext(
  `(() => {${readFileSync(SCRIPT, 'utf8')}\nreturn Draft})()`,
) as new (model: object, hash: string) => Draft

/** Stands in for JupyterLab's model of a cell. */
function cellOf(id: string, source: string, texts: readonly string[] = []) {
  let onChange: (() => void) | undefined
  const cell = {
    id,
    source,
    type: 'code',
    outputs: Object.assign([...texts], {
      changed: { connect: (slot: () => void) => (onChange = slot) },
    }),
    sharedModel: { getSource: () => cell.source, getMetadata: () => ({}) },
    toJSON: () => ({ outputs: [...cell.outputs] }),
    clear() {
      cell.outputs.length = 0
      onChange?.()
    },
  }
  return cell
}

function openNotebook() {
  const [a, b] = [cellOf('a', 'first()'), cellOf('b', 'second()', ['saved'])]
  const cells = [a, b]
  const draft = new PageDraft({ cells, fromJSON: () => undefined }, 'hash')
  const sent = async (hasAll = true) => {
    let last: Sent | undefined
    await draft.send(async (each) => {
      last = each
      return { hasAll }
    })
    return last
  }
  return { a, b, cells, draft, sent }
}

type Notebook = ReturnType<typeof openNotebook>

t.test('each change of cells keeps a run out of the file', async (t) => {
  const changes: Record<string, (notebook: Notebook) => unknown> = {
    edit: ({ b }) => (b.source += ' '),
    add: ({ cells }) => cells.push(cellOf('c', 'third()')),
    delete: ({ cells }) => cells.pop(),
    move: ({ cells, a, b }) => cells.splice(0, 2, b, a),
    type: ({ b }) => (b.type = 'markdown'),
    recovery: ({ draft }) => draft.recover({}),
  }
  for (const [name, change] of Object.entries(changes)) {
    const notebook = openNotebook()
    change(notebook)
    t.strictSame(
      [notebook.draft.markOfRun('a').isSaved, (await notebook.sent())?.isEdited],
      [false, true],
      name,
    )
  }
})

t.test('an empty cell at the end is no change, and needs no draft', async (t) => {
  const { cells, draft, sent } = openNotebook()
  cells.push(cellOf('c', ''))
  t.strictSame([draft.markOfRun('a').isSaved, await sent()], [true, undefined])
})

t.test('changes count as saved from the start of a save, unless it fails', async (t) => {
  const { a, draft } = openNotebook()
  a.source = 'edited()'
  const save = async () => {
    t.ok(draft.markOfRun('a').isSaved)
    throw new Error('Cancel')
  }
  await t.rejects(draft.whileSaving(save, () => 'new'))
  t.notOk(draft.markOfRun('a').isSaved)
  await draft.whileSaving(
    async () => undefined,
    () => 'new',
  )
  t.ok(draft.markOfRun('a').isSaved)
})

t.test('a draft has only the output that the server lacks', async (t) => {
  const { cells, draft, sent } = openNotebook()
  cells.unshift(cellOf('c', 'pasted()', ['pasted']))
  draft.show('a', { id: 'run', isRunning: true })
  const summary = async (hasAll: boolean) =>
    (await sent(hasAll))?.cells.map(({ run, savedAt, cell }) => cell.outputs ?? run ?? savedAt)
  t.strictSame(await summary(false), [['pasted'], 'run', 1])
  t.strictSame(await summary(true), [['pasted'], 'run', ['saved']])
  t.equal(await summary(true), undefined, 'it is sent once')
})

t.test('a cleared result is withdrawn, and a skipped cell is not', async (t) => {
  const { b, draft, sent } = openNotebook()
  draft.show('a', { id: 'skipped', hasEnded: true, hasBegun: false })
  draft.show('b', { id: 'cleared', hasEnded: true, hasBegun: true })
  t.strictSame((await sent())?.withdrawn, [])
  b.clear()
  t.strictSame((await sent())?.withdrawn, ['cleared'])
  draft.show('b', { id: 'again', isRunning: true })
  t.strictSame((await sent())?.withdrawn, ['cleared'])
})
