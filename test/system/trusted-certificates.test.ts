import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { rootCertificates } from 'node:tls'
import t from 'tap'
import { trustedCertificates } from '../../src/system/trusted-certificates.ts'
import { authority } from '../fixtures/network/authority.ts'

t.test('nodes also trust the authorities that NODE_EXTRA_CA_CERTS names', async (t) => {
  const { file } = authority(t)
  const trusted = trustedCertificates(file)
  t.ok(trusted.includes(readFileSync(file, 'utf8')))
  t.ok(trusted.includes(rootCertificates[0] ?? ''))
  const without = trustedCertificates(join(t.testdir(), 'missing.pem'))
  t.equal(without.length, trusted.length - 1, 'a missing file is ignored')
})
