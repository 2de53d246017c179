import t from 'tap'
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

function jobWith(annotations: object) {
  const job = apiJob.parse(jobManifest(depsOf('[pods."*"]\nimages = ["a"]')))
  Object.assign(job.metadata.annotations, annotations)
  return apiJob.parse({ ...job, spec: { parallelism: 1 } })
}

/** The ways in which a Launcher learns that a pod is deleted. */
const REPORTS: Readonly<Record<string, (objects: JobObjects) => Promise<void>>> = {
  'is missing in a list': (objects) => objects.enterPod(RUNNING, true),
  'is listed as deleted': (objects) => objects.enterPod(DELETED),
  'is read as deleted': (objects) => objects.readPods(ID),
}

/** Returns the state of a running job after a report, while its Job has these annotations in Kubernetes. */
async function stateAfter(report: (objects: JobObjects) => Promise<void>, annotations: object) {
  const table = new JobTable({ log: silent })
  table.seePod(RUNNING)
  table.seeJob(jobWith({}))
  const api = {
    path: (_: string, kind: string) => kind,
    get: async (kind: string) => (kind === 'pods' ? { items: [DELETED] } : jobWith(annotations)),
  }
  await report(new JobObjects({ api: api as never, table, signal: new AbortController().signal }))
  return table.get(ID)?.state
}

for (const [how, report] of Object.entries(REPORTS)) {
  t.test(`a job whose pod ${how} has the result that another Launcher has stored`, async (t) => {
    t.strictSame(await stateAfter(report, { [MARKS.result]: JSON.stringify(FINISHED) }), FINISHED)
  })

  t.test(`a job whose pod ${how} is killed if it has no result`, async (t) => {
    t.match(await stateAfter(report, {}), { status: 'Killed', statusMessage: /pod .* deleted/ })
  })
}
