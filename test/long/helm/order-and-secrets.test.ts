import t from 'tap'
import { configKeys } from '../../../src/config/keys.ts'
import { CHART, helm, manifests, rendered } from './fixtures/chart.ts'
import { configOf, named, pluginConfigOf } from './fixtures/objects.ts'

const routing = { public_url: 'https://workbench.example.com' }
const role = { kind: 'aws', role: 'arn:aws:iam::1:role/a' }
const credentials = { lake: role, archive: role, cold: role }

t.test('each secret key can name a file, and its value never reaches the ConfigMap', async (t) => {
  const value = 'a-secret-of-some-length'
  for (const { table, key, named: isNamed, secret } of configKeys()) {
    if (!secret || table === 'database') continue
    const render = (keys: object) =>
      manifests({ config: { [table]: isNamed ? { one: keys } : keys } })
    t.match(JSON.stringify(render({ [`${key}_file`]: '/etc/own' })), '/etc/own', key)
    const all = render({ [key]: value })
    const text = JSON.stringify(named(all, 'ConfigMap'))
    t.notMatch(text, value)
    const [, file = ''] =
      new RegExp(`${key}_file = ../etc/atelier/secrets/([\\w.]+)`).exec(text) ?? []
    t.has(named(all, 'Secret')['data'], { [file]: btoa(value) })
  }
})

t.test('tables keep the order that the values state', async (t) => {
  const pool = { node_selector: { pool: 'a' } }
  const all = manifests({
    order: { credentials: ['lake'], profiles: ['small', 'large'], queues: ['normal'] },
    config: { routing, credentials, profiles: { small: { cpus: 1 }, large: { cpus: 8 } } },
    sessionPods: { plugin: { queues: { normal: pool, big: pool } } },
  })
  const config = configOf(t, all)
  t.strictSame(Object.keys(config.credentials), ['lake', 'archive', 'cold'])
  t.strictSame(Object.keys(config.profiles), ['small', 'large'])
  t.strictSame(Object.keys(pluginConfigOf(all).queues), ['normal', 'big'])
  t.match(rendered({ order: { profiles: ['smal'] } }).text, 'order.profiles names smal')
})

t.test('Helm warns if the alphabet chooses a default', async (t) => {
  const config = `--set-json=config=${JSON.stringify({ routing, credentials })}`
  const notes = (...more: string[]) =>
    helm('install', 'atelier', CHART, '--dry-run=client', config, ...more).text
  t.match(notes('--set=groupOrder={@admns}'), 'groupOrder names @admns')
  t.match(notes(), /WARNING: .* set order\.credentials\./)
  t.notMatch(notes('--set=order.credentials={lake}'), 'WARNING')
})
