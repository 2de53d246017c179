import t from 'tap'
import { jobFor } from '../../../src/api/jobs/others-jobs.ts'
import { requestedUsers } from '../../../src/api/others.ts'
import { AtelierError } from '../../../src/errors.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

const ann = { user: 'ann', role: 'user', scopes: ['read', 'jobs', 'admin'] } as const
const root = { user: 'root', role: 'administrator', scopes: ['read', 'jobs', 'admin'] } as const
const reader = { ...root, scopes: ['read', 'jobs'] } as const

t.test('users list their own jobs, and administrators those of others', async (t) => {
  t.strictSame(await requestedUsers(ann), { user: 'ann' })
  t.strictSame(await requestedUsers(ann, 'ann'), { user: 'ann' })
  t.strictSame(await requestedUsers(root, 'ann'), { user: 'ann' })
  t.strictSame(await requestedUsers(root, '*'), { users: undefined }, 'the jobs of all users')
  t.strictSame(await requestedUsers(root, 'root'), { user: 'root' })
  await t.rejects(requestedUsers(ann, 'bob'), { code: 'ADMINISTRATORS_ONLY' })
  await t.rejects(requestedUsers(ann, '*'), { code: 'ADMINISTRATORS_ONLY' })
  await t.rejects(requestedUsers(reader, '*'), { code: 'FORBIDDEN_SCOPE' })
})

t.test('users can access their own jobs, and administrators those of others', async (t) => {
  const job = workbenchJob({ user: 'ann' })
  const jobs = {
    getJob: async (user: string) => {
      if (user !== job.user) throw new AtelierError('JOB_NOT_FOUND')
      return job
    },
    findJob: async () => job,
  }
  t.equal(await jobFor(jobs, ann, job.id), job)
  t.equal(await jobFor(jobs, root, job.id), job)
  await t.rejects(jobFor(jobs, { ...ann, user: 'bob' }, job.id), { code: 'JOB_NOT_FOUND' })
  await t.rejects(jobFor(jobs, reader, job.id), { code: 'JOB_NOT_FOUND' })
})
