import t from 'tap'
import { fingerprints } from '../../src/config/fingerprints.ts'
import { loadConfig } from '../../src/config/load.ts'

const printsOf = (...settings: string[]) =>
  fingerprints(loadConfig({ settings, dataDirectory: '/d' }), Buffer.of(1))

t.test(
  'nodes may differ in the address for sessions, which the chart gives only to their processes',
  async (t) => {
    t.strictSame(printsOf('routing.internal_url=http://a.svc'), printsOf())
    t.strictNotSame(printsOf('routing.public_url=http://a.example'), printsOf())
  },
)
