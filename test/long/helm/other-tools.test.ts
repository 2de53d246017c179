import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { stringify } from 'yaml'
import { CHART, helm, manifests, rendered } from './fixtures/chart.ts'
import { named } from './fixtures/objects.ts'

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

t.test('with generated keys, two renderings differ only in an immutable Secret', (t) => {
  const [first, second] = [manifests({}), manifests({})]
  const different = first.filter((object, index) => !isDeepStrictEqual(object, second[index]))
  t.strictSame(
    different.map((object) => [object.metadata.name, object['immutable']]),
    [['atelier-keys', true]],
  )
  t.end()
})

t.test('commonLabels reach all objects and pods, and change no selector', (t) => {
  const enabled = { enabled: true }
  const ingress = { ...enabled, tlsSecret: 'site' }
  const values = { imagePuller: enabled, serviceMonitor: enabled, ingress }
  const commonLabels = { team: 'data', 'app.kubernetes.io/name': 'other' }
  const plain = manifests(values)
  for (const [index, object] of manifests({ ...values, commonLabels }).entries()) {
    const specOf = (from = object) =>
      (from['spec'] ?? {}) as { selector?: object; template?: { metadata: object } }
    const labels = { team: 'data', 'app.kubernetes.io/name': 'atelier' }
    for (const metadata of [object.metadata, specOf().template?.metadata ?? object.metadata])
      t.has(metadata, { labels }, `${object.kind} ${object.metadata.name}`)
    t.strictSame(specOf().selector, specOf(plain[index]).selector)
  }
  t.end()
})

t.test('of extraObjects, only texts are templates', (t) => {
  const head = { apiVersion: 'v1', kind: 'ConfigMap' }
  const data = { name: '{{ .Release.Name }}' }
  const all = manifests({
    extraObjects: [
      { ...head, metadata: { name: 'object' }, data },
      JSON.stringify({ ...head, metadata: { name: 'text' }, data }),
    ],
  })
  t.strictSame(named(all, 'ConfigMap', 'object')['data'], data)
  t.strictSame(named(all, 'ConfigMap', 'text')['data'], { name: 'atelier' })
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
