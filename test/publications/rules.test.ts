import t from 'tap'
import { chooseTarget, refuseUnclearChoices } from '../../src/api/publications/choose-target.ts'
import { findInsertion } from '../../src/gateway/publications/own-pages.ts'
import { detectFramework } from '../../src/publications/apps/detect-framework.ts'
import { nextAppStep } from '../../src/publications/apps/next-app-step.ts'
import { visitorHeaders } from '../../src/publications/apps/visitor-headers.ts'
import { audienceOf, namesUser } from '../../src/publications/audience.ts'
import { withoutCode } from '../../src/publications/documents/published-notebook.ts'
import { nameOfPath, newPublicationId, PUBLICATION_NAME } from '../../src/publications/names.ts'

t.test('a default name says what is published, and gives a valid host name', async (t) => {
  const paths = [
    '/h/Größe 2027.html',
    '/h/sales/app.py',
    '/h/lab/_site/index.html',
    '/h/表.csv',
    `/h/${'a-'.repeat(60)}`,
  ]
  const names = paths.map(nameOfPath)
  t.same(names.slice(1, 4), ['sales', 'lab', 'publication'])
  for (const name of names) t.match(newPublicationId(name), PUBLICATION_NAME)
})

t.test(
  'the setting for shared apps limits the readers of apps, but not of documents',
  async (t) => {
    const publication = (form: string) =>
      ({ readers: ['*', 'ada', 'team:x'], teamMembers: ['@lab'], current: { form } }) as never
    t.same(audienceOf(publication('pages'), 'nobody'), ['*', 'ada', '@lab'])
    t.same(audienceOf(publication('app'), 'users'), ['ada', '@lab'])
    t.same(audienceOf(publication('app'), 'nobody'), [])
    t.notOk(namesUser(['@lab'], '@lab'), 'a user named like a group is no member')
  },
)

t.test('only a given name replaces something else', async (t) => {
  const own = [{ name: 'sales', current: {}, next: null, schedule: null }] as never
  const source = { defaultName: 'sales', isSourceOf: () => false }
  t.throws(() => chooseTarget(own, undefined, source), { code: 'PUBLICATION_EXISTS' })
  t.ok(chooseTarget(own, 'sales', source).existing)
  t.ok(chooseTarget(own, undefined, { ...source, isSourceOf: () => true }).existing)
})

t.test('after a rollback, a choice that differs between the versions must be named', async (t) => {
  const [old, newest] = [
    { number: 1, form: 'notebook', hasCode: true },
    { number: 2, form: 'notebook' },
  ] as never[]
  const check = (request: object, current: unknown) => () =>
    refuseUnclearChoices(request, current as never, [newest, old] as never)
  t.throws(check({}, old), /--no-code/)
  t.doesNotThrow(check({ showsCode: false }, old))
  t.doesNotThrow(check({}, newest))
})

t.test('the imports of a file show its framework', async (t) => {
  t.equal(detectFramework('a.py', 'import os, streamlit as st'), 'streamlit')
  t.equal(detectFramework('a.py', 'import panel\nfrom shiny.express import ui'), 'shiny-python')
  t.equal(detectFramework('a.py', '# import dash\nimport dashboard'), undefined)
  t.equal(detectFramework('fit.R', 'shinyApp(ui, server)'), 'shiny-r')
  t.equal(detectFramework('fit.R', 'lm(y ~ x)'), undefined)
})

t.test('a notebook without code keeps no text that may quote code', async (t) => {
  const outputs = [
    { output_type: 'stream', name: 'stdout', text: 'result' },
    { output_type: 'stream', name: 'stderr', text: 'SECRET' },
    { output_type: 'error', ename: 'KeyError', evalue: 'SECRET', traceback: ['SECRET'] },
  ]
  const cells = [
    { cell_type: 'code', source: 'SECRET', metadata: { a: 'SECRET' }, outputs },
    { cell_type: 'raw', source: 'SECRET' },
    { cell_type: 'markdown', source: 'a <!-- SECRET --> `<!-- shown -->`' },
    ...[
      { source: '#| include: false' },
      { metadata: { tags: ['remove-cell'] } },
      { metadata: { jupyter: { outputs_hidden: true } } },
    ].map((mark) => ({
      cell_type: 'code',
      outputs: [{ output_type: 'stream', text: 'SECRET' }],
      ...mark,
    })),
  ]
  const text = JSON.stringify(withoutCode({ metadata: { papermill: 'SECRET' }, cells }))
  t.notMatch(text, 'SECRET')
  t.match(text, /result.*KeyError.*shown/)
})

t.test('names cannot add a header or a group', async (t) => {
  t.match(visitorHeaders('zoë\r\nx: y', ['a,b', 'c']), {
    'x-atelier-user': 'zo%C3%AB%0D%0Ax:%20y',
    'x-atelier-groups': 'a%2Cb,c',
  })
})

t.test('the script of a page follows its doctype', async (t) => {
  const placeIn = (text: string) => findInsertion(Buffer.from(text))?.at
  t.equal(placeIn('\ufeff<!-- a -->\n<!DOCTYPE html><p>'), 29)
  t.equal(placeIn('<html><script>"<!doctype html>"</script>'), 0)
  t.equal(findInsertion(Buffer.from('\ufeff<p>', 'utf16le')), undefined)
})

t.test('the next step for the session of an app', async (t) => {
  const publication = {
    user: 'ada',
    current: { id: 'old' },
    next: { id: 'new', number: null },
    crash: null,
  }
  const step = (version: string, state: string, changes = {}, isClosed = false) =>
    nextAppStep(
      {
        id: 's',
        epoch: 1,
        user: 'ada',
        state,
        desired: 'running',
        app: { publication: { version } },
      } as never,
      { ...publication, ...changes } as never,
      isClosed,
    )
  t.same(
    ['Starting', 'Active', 'Failed'].map((state) => step('new', state)),
    ['nothing', 'take-over', 'fail'],
  )
  t.same(
    ['Active', 'Stopped', 'Failed'].map((state) => step('old', state)),
    ['nothing', 'nothing', 'crash'],
  )
  t.same(
    ['Active', 'Stopped'].map((state) => step('older', state)),
    ['stop', 'remove'],
  )
  t.equal(step('old', 'Failed', { crash: { run: 's.1' } }), 'nothing', 'a crash counts once')
  t.equal(step('old', 'Active', { user: 'grace' }), 'stop', 'after it has passed on')
  t.equal(step('new', 'Active', {}, true), 'stop', 'while it is closed')
})
