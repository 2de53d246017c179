import t from 'tap'
import { submissionKey } from '../../src/launcher/row-copies.ts'
import type { Job, JobSpec } from '../../src/launcher/service/job.ts'
import { launcherJob } from '../fixtures/jobs/job.ts'
import { rowCopies } from '../fixtures/row-copies.ts'

const spec: JobSpec = {
  user: 'ann',
  name: 'fit',
  exe: 'x',
  args: [],
  environment: {},
  workingDirectory: '/',
  tags: [],
}
const copies = rowCopies<{ secret: string }>()
const row = { secret: 'hunter2' }

async function submitted(changes: Partial<Job> = {}, by = copies): Promise<Job> {
  const { metadata = {} } = await by.attach(spec, 'a.1', row)
  return launcherJob({ user: 'ann', tags: ['key:a.1'], metadata, ...changes })
}

t.test('a job carries its row, which its metadata does not reveal', async (t) => {
  const job = await submitted()
  t.strictSame(await copies.read(job, 'a.1'), row)
  t.notMatch(JSON.stringify(job), /hunter2/)
})

t.test('a copy is valid only for its own user, submission and cluster', async (t) => {
  const refused: readonly (readonly [string, Job, string])[] = [
    ['the job of another user', await submitted({ user: 'bob' }), 'a.1'],
    ['a later run', await submitted({ tags: ['key:a.2'] }), 'a.2'],
    ['a job with another key', await submitted({ tags: ['key:b.1', 'key:a.1'] }), 'a.1'],
    ['a job without a key', await submitted({ tags: [] }), 'a.1'],
    ['another cluster key', await submitted({}, rowCopies()), 'a.1'],
    ['plain text', await submitted({ metadata: { atelierRow: JSON.stringify({ row }) } }), 'a.1'],
    ['no text', await submitted({ metadata: { atelierRow: { row } } }), 'a.1'],
    ['no copy', launcherJob({ tags: ['key:a.1'] }), 'a.1'],
  ]
  for (const [what, job, key] of refused) t.equal(await copies.read(job, key), undefined, what)
})

t.test('the key of a submission is the first one among the tags', async (t) => {
  t.equal(submissionKey({ tags: ['epoch:1', 'key:a.1', 'key:b.1'] }), 'a.1')
  t.equal(submissionKey({ tags: ['epoch:1'] }), undefined)
})

t.test(
  'a copy leaves other metadata in place, and is in the field that all releases read',
  async (t) => {
    const { metadata } = await copies.attach({ ...spec, metadata: { other: 1 } }, 'a.1', row)
    t.strictSame(Object.keys(metadata ?? {}), ['other', 'atelierRow'])
  },
)

t.test('a row that is too large for the metadata does not keep its job from running', async (t) => {
  t.strictSame(await copies.attach(spec, 'a.1', { secret: 'é'.repeat(32_000) }), spec)
})
