import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { parse } from 'yaml'
import { z } from 'zod'
import { loadConfig } from '../../src/config/load.ts'

const project = fileURLToPath(new URL('../..', import.meta.url))

const service = z.looseObject({ volumes: z.array(z.string()).default([]) })
const compose = z.looseObject({
  services: z.record(z.string(), service),
  volumes: z.record(z.string(), z.object({})),
})

t.test('the files and volumes that compose.yaml mounts exist', (t) => {
  const text = readFileSync(join(project, 'compose.yaml'), 'utf8')
  const { services, volumes } = compose.parse(parse(text, { merge: true }))
  const mounted = Object.values(services).flatMap((each) =>
    each.volumes.map((volume) => volume.split(':')[0] ?? ''),
  )
  t.ok(mounted.length > 8)
  for (const source of mounted) {
    t.ok(source.startsWith('.') ? existsSync(join(project, source)) : source in volumes, source)
  }
  t.end()
})

for (const name of ['atelier.toml', 'compose.toml']) {
  t.test(`Atelier accepts packaging/docker/${name}`, (t) => {
    const file = join(project, 'packaging/docker', name)
    t.match(loadConfig({ file, dataDirectory: '/d' }), {
      server: { host: '0.0.0.0' },
      log: { output: 'terminal' },
    })
    t.end()
  })
}
