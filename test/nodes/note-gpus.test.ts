import t from 'tap'
import { gpusJson } from '../../src/api/nodes/gpus.ts'
import type { GpuReport } from '../../src/launcher/gpu-report.ts'
import { clusterInfo } from '../../src/launcher/service/job-schemas.ts'
import { nextReport, NoteGpus } from '../../src/nodes/note-gpus.ts'
import { reportOf } from '../fixtures/gpus/gpu-report.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { session } from '../fixtures/sessions/session.ts'

t.test('known GPUs stay without their figures while they cannot be read', async (t) => {
  const known = reportOf(['job'])
  const devices = [{ ...known.devices[0], percent: null, usedMemoryBytes: null }]
  t.strictSame(nextReport(known, null), { ...known, devices })
  const localGpus = reportOf([], { readProblem: 'It failed.' })
  t.strictSame(nextReport(known, { localGpus }), { ...localGpus, devices })
  t.equal(nextReport(known, {}), undefined, 'a Launcher that assigns none')
  t.equal(nextReport(known, { localGpus: { devices: 'many' } }), undefined)
})

t.test('only changes are written, and only another number of GPUs is news', async (t) => {
  const row: { gpus?: GpuReport } = {}
  const news: boolean[] = []
  for (const holders of [[null], [null], ['job'], ['job', null]]) {
    await new NoteGpus({
      node: 'n1',
      cluster: 'Local',
      launcher: { clusterInfo: async () => clusterInfo.parse({ localGpus: reportOf(holders) }) },
      store: {
        noteGpus: async (_, gpus, isNews) => void (Object.assign(row, { gpus }), news.push(isNews)),
      },
      nodes: { get: () => row, async readAll() {} },
    }).run()
  }
  t.strictSame(news, [true, false, true])
})

t.test('the API names the holders of the GPUs of online nodes', async (t) => {
  const nodes = [
    { name: 'n1', leased: true, gpus: reportOf(['a', 'b', 'c', null]) },
    { name: 'n2', leased: false, gpus: reportOf(['c']) },
  ]
  const holders = {
    sessionCache: {
      all: () => [
        session({ id: 's', node: 'n1', jobId: 'a', state: 'Active' }),
        session({ node: 'n2', jobId: 'c', state: 'Active' }),
      ],
    },
    runningJobs: {
      all: () => [workbenchJob({ id: 'j', user: 'other', node: 'n1', jobId: 'Local:b' })],
    },
  }
  t.strictSame(
    gpusJson(nodes, holders, 'other').map(({ uuid }) => uuid),
    ['GPU-1'],
  )
  t.strictSame(
    gpusJson(nodes, holders).map(({ free, holder }) =>
      holder ? `${holder.kind} ${holder.id}` : free,
    ),
    ['session s', 'job j', false, true],
  )
})
