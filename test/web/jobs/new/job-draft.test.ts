import t from 'tap'
import {
  toBody,
  toChanges,
  draftLike,
  EMPTY_DRAFT,
  kindOf,
  findProblems,
  type JobDraft,
} from '../../../../src/web/jobs/new/job-draft.ts'
import { jobView } from '../../../browser/job-scenes.ts'

const chosen = { python: null, r: 'r-4.3', resources: {} }
const filled: JobDraft = {
  ...EMPTY_DRAFT,
  script: ' /home/alice/a.R ',
  args: '--x "1 2"',
  environment: [
    { key: 0, name: 'KEY', value: ' secret ' },
    { key: 1, name: '', value: '' },
  ],
}

t.test('the request contains only the fields that the user filled in', async (t) => {
  t.same(findProblems(filled), {})
  t.same(toBody(filled, chosen), {
    script: '/home/alice/a.R',
    args: ['--x', '1 2'],
    environment: { KEY: ' secret ' },
    r: 'r-4.3',
  })
  const command = { ...filled, what: 'command', command: 'backup', args: '' } as const
  t.same(toBody(command, { ...chosen, r: null }), {
    command: 'backup',
    args: [],
    environment: { KEY: ' secret ' },
  })
  t.same(
    toBody({ ...filled, script: '/n.ipynb', args: 'alpha=1' }, chosen).args,
    ['alpha=1'],
    'notebooks take parameters',
  )
})

t.test('shows each problem at its field', async (t) => {
  const problem = (changes: Partial<JobDraft>) => findProblems({ ...filled, ...changes })
  t.match(problem({ script: '' }), { script: /Choose a file/ })
  t.match(problem({ script: 'a.R' }), { script: /path that starts with \// })
  t.match(problem({ script: '/home/' }), { script: /folder/ })
  t.match(problem({ script: '/home/data.csv' }), { kind: /file type/ })
  t.same(problem({ script: '/home/data.csv', kind: 'shell' }), {})
  t.match(problem({ what: 'command' }), { command: /Choose/ })
  t.match(problem({ args: '"' }), { args: /quote/ })
  t.match(problem({ workingDirectory: 'x' }), { workingDirectory: /path that starts with \// })
  t.match(problem({ webhook: 'chat' }), { webhook: /https/ })
  const row = (name: string, key = 0) => ({ key, name, value: 'x' })
  t.match(problem({ environment: [row('2X')] }), { environment: /2X/ })
  t.match(problem({ environment: [row('')] }), { environment: /not a valid name/ })
  t.match(problem({ environment: [row('A'), row('A', 1)] }), { environment: /twice/ })
})

t.test('a copy of a job starts with all known settings of that job', async (t) => {
  const like = jobView('fit', {
    args: ['a b', ''],
    environmentNames: ['KEY'],
    workingDirectory: '/data',
    cluster: 'hpc',
    webhook: 'https://example.org/hook',
  })
  const draft = draftLike(like)
  t.same(toBody(draft, { ...chosen, resources: { cluster: 'hpc' } }), {
    script: like.script,
    args: ['a b', ''],
    environment: { KEY: '' },
    workingDirectory: '/data',
    cluster: 'hpc',
    webhook: 'https://example.org/hook',
    r: 'r-4.3',
  })
  t.equal(draftLike({ ...like, name: 'mine' }).name, 'mine')
  const odd = draftLike({ ...like, script: '/bin/tool', kind: 'shell' })
  t.equal(kindOf(odd), 'shell', 'keeps a kind that does not follow from the extension')
})

t.test(
  'an edit clears empty fields, and keeps variables whose value was not changed',
  async (t) => {
    const like = jobView('fit', { environmentNames: ['KEY', 'B'], webhook: 'https://example.org/' })
    const draft = draftLike(like)
    const changes = toChanges({ ...draft, webhook: '', script: '/x.py' }, like, chosen)
    t.equal(changes.webhook, null)
    t.equal(changes.kind, 'python', 'the kind follows from the file extension')
    t.same(changes.environment, {})
    const change = (environment: JobDraft['environment']) =>
      toChanges({ ...draft, environment }, like, chosen).environment
    const more = [
      { key: 8, name: 'C', value: 'c' },
      { key: 9, name: 'EMPTY', value: '' },
    ]
    t.same(change([...draft.environment, ...more]), { C: 'c', EMPTY: '' })
    t.same(change([{ key: 0, name: 'KEY', value: 'new' }]), { KEY: 'new', B: null })
    t.same(change([]), { KEY: null, B: null })
  },
)
