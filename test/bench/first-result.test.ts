import t from 'tap'
import { readChoices } from '../../bench/first-result/choices.ts'
import { Link } from '../../bench/first-result/link.ts'
import { visitFigures, type VisitSeries } from '../../bench/first-result/visit-report.ts'

/** Runs a link until it is idle. Returns when the last byte of each connection arrived, in whole ms. */
function arrivals(sent: Record<string, { bytes: number; at: number }>): Record<string, number> {
  const link = new Link<string>({ bytesPerMs: 2500, delayMs: 20 })
  for (const [flow, { bytes, at }] of Object.entries(sent)) link.send(flow, Buffer.alloc(bytes), at)
  const ends: Record<string, number> = {}
  for (let now = link.nextAt(); now < Infinity; now = link.nextAt()) {
    for (const { flow } of link.arrived(now)) ends[flow] = Math.round(now)
  }
  return ends
}

t.test('a link adds its delay to the time that its bandwidth needs', async (t) => {
  t.strictSame(arrivals({ file: { bytes: 250_000, at: 1000 } }), { file: 1120 })
})

t.test('connections share the bandwidth of a link', async (t) => {
  const file = { bytes: 250_000, at: 0 }
  t.strictSame(arrivals({ one: file, other: file }), { one: 220, other: 220 })
})

t.test('a small response does not wait for a download', async (t) => {
  const { small } = arrivals({ large: { bytes: 2_500_000, at: 0 }, small: { bytes: 200, at: 100 } })
  t.equal(small, 122)
})

t.test('compares the visits of each round, and takes the median', async (t) => {
  const series = (host: string, totals: readonly number[]): VisitSeries => ({
    ide: 'jupyterlab',
    kind: 'first visit',
    host,
    visits: totals.map((total) => ({
      seconds: { 'server ready': 1, 'page usable': 1, 'kernel ready': 1, 'first output': total },
      homeBytes: host === 'atelier' ? 250_000 : 1,
      ideBytes: host === 'atelier' ? 2_000_000 : 8e6,
      cpuSeconds: { browser: 1, ide: 1 },
    })),
  })
  t.strictSame(visitFigures([series('atelier', [2, 9, 4]), series('jupyterhub', [8, 10, 10])]), [
    { name: 'JupyterLab, first visit: time compared with jupyterhub', value: 0.4, unit: 'x' },
    { name: 'JupyterLab, first visit: download compared with jupyterhub', value: 0.25, unit: 'x' },
    { name: 'home page: downloaded', value: 0.25, unit: 'MB' },
    { name: 'JupyterLab, first visit: downloaded', value: 2, unit: 'MB' },
  ])
})

t.test('refuses choices that would measure nothing', async (t) => {
  t.throws(() => readChoices({ BENCH_IDE: 'lab' }), /Use one of jupyterlab, vscode, rstudio/)
  t.throws(() => readChoices({ BENCH_ROUNDS: '0' }), /above 0/)
  t.strictSame(readChoices({ BENCH_IDE: 'vscode' }).ides, ['vscode'])
})
