import t from 'tap'
import { appWarnings } from '../../src/config/app-warnings.ts'
import { configSchema } from '../../src/config/schema.ts'

const configWith = (notes: object, more = {}) =>
  configSchema.parse({ data: { directory: '/d' }, apps: { notes }, ...more })
const warnings = (notes: object, more = {}) => appWarnings(configWith(notes, more)).join('\n')

t.test('an app that others can reach gets a warning', async (t) => {
  const onPort = (launcher: object) => warnings({ command: 'a $ATELIER_PORT' }, { launcher })
  t.match(
    onPort({ private_ports: 'none' }),
    /^apps\.notes\.command: .* without a secret, so in Local /,
  )
  t.match(onPort({ clusters: { Slurm: { type: 'slurm' } } }), /so in Slurm every/)
  t.equal(onPort({}), '')
  t.match(warnings({ command: 'a --host 0.0.0.0', secret_header: 'T' }), /all interfaces/)
  t.match(
    warnings({ command: 'a', secret_header: 'T', variables: ['HOST=0.0.0.0'] }),
    /all interfaces/,
  )
  t.equal(warnings({ command: 'a $ATELIER_SOCKET --allow 10.0.0.0/8' }), '')
  t.equal(warnings({ command: 'a $ATELIER_PORT', secret_header: 'T' }), '')
  t.equal(warnings({ command: 'a', kind: 'desktop' }), '')
})

t.test('an unknown cluster or app gets a warning', async (t) => {
  t.equal(
    warnings(
      { command: 'a', kind: 'desktop', clusters: ['Local', 'Slum'] },
      { limits: { '*': { ides: ['notes', 'vscode', 'emacs'] } } },
    ),
    'apps.notes.clusters: there is no Launcher cluster Slum\nlimits.*.ides: there is no IDE or app emacs',
  )
})
