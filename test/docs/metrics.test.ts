import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { ALL_METRICS } from '../../src/monitoring/metrics/all-metrics.ts'
import { pages, ROOT, userPages } from './fixtures/pages.ts'

t.test('each metric on the pages exists', (t) => {
  const known: readonly string[] = ALL_METRICS.map(({ name }) => name)
  const named = userPages().flatMap(({ file, text }) =>
    [...text.matchAll(/\batelier_[a-z_]+\b(?!\.deb|\*)/g)].map(([name]) => ({ file, name })),
  )
  t.ok(named.length >= known.length)
  for (const { file, name } of named) {
    // A histogram also has a series with its count.
    const isKnown = known.includes(name.replace(/(?<=_seconds)_count$/, ''))
    t.ok(isKnown, `${file}: ${name}`)
  }
  t.end()
})

t.test('the monitoring page lists exactly the existing alerts', (t) => {
  const rules = readFileSync(join(ROOT, 'prometheus/alerts.yml'), 'utf8')
  const alerts = [...rules.matchAll(/- alert: (\w+)/g)].map(([, name = '']) => name)
  const page = pages().find(({ file }) => file === 'docs/administrators/monitoring.md')?.text ?? ''
  const told = [...page.matchAll(/^\| `(\w+)`/gm)].map(([, name = '']) => name)
  t.ok(alerts.length > 5)
  t.strictSame(told.toSorted(), alerts.toSorted())
  t.end()
})
