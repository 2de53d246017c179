// The entries of operations that need Slurm or an identity provider. test/e2e/access/audit-table.txt has all others.
import t from 'tap'
import type { Api } from '../../../src/api/api.ts'
import { jobTaskRoutes } from '../../../src/api/jobs/job-tasks.ts'
import { openIdSignOutRoutes } from '../../../src/api/sign-in/sign-out-openid.ts'
import type { AuditEvent } from '../../../src/audit/audit-event.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

type Handler = (request: object) => Promise<unknown>

/** Adds routes with these dependencies, and returns their handlers by the ids of their operations. */
function handlersOf(routes: (api: Api, parts: never) => void, parts: object) {
  const handlers = new Map<string, Handler>()
  const addOpen = ({ id }: { id: string }, handler: Handler) => handlers.set(id, handler)
  const add = (_scope: string, ...rest: Parameters<typeof addOpen>) => addOpen(...rest)
  routes({ add, addOpen } as unknown as Api, parts as never)
  return handlers
}

t.test('the stop of a running task has an entry', async (t) => {
  const tasks = [
    { index: 1, state: 'Running' },
    { index: 2, state: 'Finished' },
  ]
  const job = { ...workbenchJob({ user: 'ann', jobId: 'Slurm:7' }), tasks }
  const parts = { workbenchJobs: { getJob: async () => job }, stopTask: async () => undefined }
  const stop = handlersOf(jobTaskRoutes, parts).get('stopJobTask')
  const events: AuditEvent[] = []
  const record = (event: AuditEvent) => events.push(event)
  for (const index of ['1', '2']) {
    await stop?.({ user: 'ann', scopes: ['jobs'], params: { id: job.id, index }, record })
  }
  t.strictSame(events, [
    { action: 'job.stopped', user: 'ann', details: { job: job.id, name: job.name, task: 1 } },
  ])
})

t.test('a sign-out by the provider has an entry', async (t) => {
  const events: AuditEvent[] = []
  const signOut = handlersOf(openIdSignOutRoutes, {
    ways: () => ({ method: 'openid' }),
    openIdSignOut: { byProvider: async () => ['ann'] },
    audit: { record: (event: AuditEvent) => events.push(event) },
  }).get('signOutByOpenId')
  // The body parser leaves a body alone that is already there.
  await signOut?.({ ctx: { method: 'POST', set() {}, request: { body: { logout_token: 'x' } } } })
  t.strictSame(events, [{ action: 'sign-out.provider', user: 'ann' }])
})
