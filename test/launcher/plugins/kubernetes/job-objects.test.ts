import t from 'tap'
import { ApiRefusal } from '../../../../src/launcher/plugins/kubernetes/api.ts'
import { JobObjects } from '../../../../src/launcher/plugins/kubernetes/job-objects.ts'
import { JobTable } from '../../../../src/launcher/plugins/kubernetes/job-table.ts'
import { MARKS } from '../../../../src/launcher/plugins/kubernetes/labels.ts'
import { jobManifest } from '../../../../src/launcher/plugins/kubernetes/manifests.ts'
import { apiJob, apiPod } from '../../../../src/launcher/plugins/kubernetes/objects.ts'
import { silent } from '../../../fixtures/silent-log.ts'
import { depsOf } from './fixtures/pod-templates.ts'

const ID = 'atelier-1'
const TIME = '2026-01-01T00:00:00Z'
const FINISHED = { status: 'Finished', statusMessage: '', exitCode: 0, host: 'node', since: TIME }

const podIn = (state: object, metadata: object = {}) =>
  apiPod.parse({
    metadata: { name: ID, labels: { [MARKS.id]: ID }, ...metadata },
    status: { containerStatuses: [{ name: 'job', state }] },
  })
const RUNNING = podIn({ running: { startedAt: TIME } })
const DELETED = podIn({ terminated: { exitCode: 0 } }, { deletionTimestamp: TIME })

/** Returns a version of the Job. Each annotation makes it newer. */
function jobWith(annotations: object) {
  const job = apiJob.parse(jobManifest(depsOf('[pods."*"]\nimages = ["a"]')))
  Object.assign(job.metadata, { resourceVersion: `${Object.keys(annotations).length}` })
  Object.assign(job.metadata.annotations, annotations)
  return apiJob.parse({ ...job, spec: { parallelism: 1 } })
}

/** The ways in which a Launcher learns that a pod is deleted. */
const REPORTS: Readonly<Record<string, (objects: JobObjects) => Promise<void>>> = {
  'is missing in a list': (objects) => objects.enterPod(RUNNING, true),
  'is listed as deleted': (objects) => objects.enterPod(DELETED),
  'is read as deleted': (objects) => objects.readPods(ID),
}

const WITH_RESULT = { [MARKS.result]: JSON.stringify(FINISHED) }

/** Returns a table with a running pod and no Job, and its objects in a Kubernetes that responds with `readJob`. */
function withRunningPod(readJob: () => object) {
  const table = new JobTable({ log: silent })
  table.seePod(RUNNING)
  const api = {
    path: (_: string, kind: string) => kind,
    get: async (kind: string) => (kind === 'pods' ? { items: [DELETED] } : readJob()),
  }
  const { signal } = new AbortController()
  return { table, objects: new JobObjects({ api: api as never, table, signal, retryMs: 0 }) }
}

/** Returns the state of a running job after a report, while its Job has these annotations in Kubernetes. */
async function stateAfter(report: (objects: JobObjects) => Promise<void>, annotations: object) {
  const { table, objects } = withRunningPod(() => jobWith(annotations))
  table.seeJob(jobWith({}))
  await report(objects)
  return table.get(ID)?.state
}

for (const [how, report] of Object.entries(REPORTS)) {
  t.test(`a job whose pod ${how} has the result that another Launcher has stored`, async (t) => {
    t.strictSame(await stateAfter(report, WITH_RESULT), FINISHED)
  })

  t.test(`a job whose pod ${how} is killed if it has no result`, async (t) => {
    t.match(await stateAfter(report, {}), { status: 'Killed', statusMessage: /pod .* deleted/ })
  })

  t.test(`a job whose pod ${how} has its result if the watch of Jobs lags behind`, async (t) => {
    const { table, objects } = withRunningPod(() => jobWith(WITH_RESULT))
    await report(objects)
    table.seeJob(jobWith({}))
    t.strictSame(table.get(ID)?.state, FINISHED)
  })
}

t.test('a job has its result if Kubernetes refuses the first read of its Job', async (t) => {
  const refusals = [new ApiRefusal(401, 'Unauthorized')]
  const { table, objects } = withRunningPod(() => {
    const refusal = refusals.pop()
    if (refusal) throw refusal
    return jobWith(WITH_RESULT)
  })
  table.seeJob(jobWith({}))
  await objects.enterPod(DELETED)
  t.strictSame(table.get(ID)?.state, FINISHED)
})

t.test('a job is killed if its pod and its Job are deleted', async (t) => {
  const { table, objects } = withRunningPod(() => {
    throw new ApiRefusal(404, 'Not found')
  })
  table.seeJob(jobWith({}))
  await objects.enterPod(DELETED)
  t.equal(table.get(ID)?.state.status, 'Killed')
})
