import t from 'tap'
import { nextToStart } from './side-by-side.ts'

const CHART = 'test/long/chart/chart.test.ts'
const PODS = 'test/long/kubernetes-jobs/pods.test.ts'
const DEB = 'test/long/installation/deb.test.ts'
const TOUR = 'test/long/tour/tour.test.ts'
const FILES = 'test/long/files/views.test.ts'
const SLURM = 'test/long/slurm/helper.test.ts'

t.test('tests with Kubernetes start first, then installations, then the others', async (t) => {
  t.equal(nextToStart([FILES, DEB, PODS], []), PODS)
  t.equal(nextToStart([FILES, DEB], [TOUR]), DEB)
  t.equal(nextToStart([FILES, SLURM], []), FILES)
})

t.test('only tests with their own network run beside a test with Kubernetes', async (t) => {
  t.equal(nextToStart([PODS, DEB, FILES], [CHART]), FILES)
  t.equal(nextToStart([PODS, DEB], [FILES, CHART]), undefined)
  t.equal(nextToStart([PODS], [TOUR]), undefined)
})

t.test('the test with many pods has the machine to itself', async (t) => {
  const load = 'test/long/kubernetes-load/many-pods.test.ts'
  t.equal(nextToStart([load], [FILES]), undefined)
  t.equal(nextToStart([FILES], [load]), undefined)
  t.equal(nextToStart([load], []), load)
})

t.test('a test of the cluster in which no request may fail has no neighbour', async (t) => {
  for (const name of ['dead-links', 'node-without-service', 'rolling-restart', 'rolling-sockets']) {
    t.equal(nextToStart([`test/long/cluster/${name}.test.ts`], [FILES]), undefined, name)
  }
  t.equal(nextToStart(['test/long/services/single-node-routing.test.ts'], [FILES]), undefined)
  t.ok(nextToStart(['test/long/cluster/one-hop.test.ts'], [FILES]))
})

t.test('only one lab runs at a time', async (t) => {
  const lab = 'test/long/chaos-lab/lab.test.ts'
  t.equal(nextToStart(['test/long/chaos-lab-slurm/lab.test.ts', FILES], [lab]), FILES)
  t.equal(nextToStart([lab], [FILES]), lab)
})
