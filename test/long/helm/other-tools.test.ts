import { cpSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { stringify } from 'yaml'
import { CHART, helm, rendered } from './fixtures/chart.ts'

t.test('with existing secrets, tools that only render the chart always get the same', (t) => {
  const clusterKey = { existingSecret: 'key' }
  for (const database of ['externalDatabase', 'postgres']) {
    const values = { clusterKey, [database]: { existingSecret: 'database' } }
    const first = rendered(values)
    t.equal(first.code, 0)
    t.equal(rendered(values).text, first.text, database)
  }
  t.end()
})

t.test('a parent chart can turn the chart on with a condition', (t) => {
  const dependencies = [{ name: 'atelier', version: '*', condition: 'atelier.enabled' }]
  const parent = t.testdir({
    'Chart.yaml': stringify({ apiVersion: 'v2', name: 'site', version: '1.0.0', dependencies }),
    'values.yaml': stringify({ global: { team: 'data' }, atelier: { enabled: true } }),
  })
  cpSync(CHART, join(parent, 'charts/atelier'), { recursive: true })
  const { code, text } = helm('template', 'site', parent)
  t.equal(code, 0, text)
  t.match(text, 'exec atelier node')
  t.end()
})
