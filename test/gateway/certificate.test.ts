import { chmodSync, copyFileSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { expiryWarning, readCertificatePair } from '../../src/gateway/certificate-pair.ts'
import { LiveCertificate } from '../../src/gateway/live-certificate.ts'
import type { Log } from '../../src/log.ts'
import { authority, type SignedFiles } from '../fixtures/network/authority.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

/** Creates the certificate files of a server. `put` replaces one of them, as a renewal does. */
function served(t: Test, first: SignedFiles) {
  const directory = t.testdir()
  const files = {
    certificate_file: join(directory, 'cert.pem'),
    key_file: join(directory, 'key.pem'),
  }
  const put = (name: keyof SignedFiles, from: string): void => {
    copyFileSync(from, `${files[name]}.new`)
    renameSync(`${files[name]}.new`, files[name])
  }
  put('certificate_file', first.certificate_file)
  put('key_file', first.key_file)
  return { files, put }
}

t.test(
  'the error for an unusable certificate names the configuration key and the fix',
  async (t) => {
    const { sign } = authority(t)
    const [one, two] = [sign('one', 'DNS:a.example'), sign('two', 'DNS:a.example')]
    const { files, put } = served(t, one)
    t.match(readCertificatePair(files), strictly({ names: ['a.example'] }))

    const whole = readFileSync(one.certificate_file, 'utf8')
    writeFileSync(files.certificate_file, `${whole}${whole.slice(0, whole.length / 2)}`)
    t.throws(
      () => readCertificatePair(files),
      /^server\.certificate_file: TLS cannot use .* complete file/,
    )
    put('certificate_file', one.certificate_file)

    put('key_file', two.key_file)
    t.throws(
      () => readCertificatePair(files),
      /^server\.key_file: .* does not match the first certificate/,
    )
    put('key_file', one.key_file)
    chmodSync(files.key_file, 0o644)
    t.throws(() => readCertificatePair(files), /^server\.key_file: every user .* chmod 6[04]0 /)
    writeFileSync(files.key_file, 'rubbish')
    t.throws(() => readCertificatePair(files), /^server\.key_file: .* does not contain a key/)
    rmSync(files.key_file)
    t.throws(() => readCertificatePair(files), /^server\.key_file: .* does not exist/)
    put('key_file', one.key_file)
    writeFileSync(files.certificate_file, readFileSync(files.key_file))
    t.throws(
      () => readCertificatePair(files),
      /^server\.certificate_file: .* does not contain a certificate/,
    )
  },
)

t.test('an expired certificate causes a warning with the fix', (t) => {
  const { sign } = authority(t)
  const node = { user: 'atelier' }
  const warning = expiryWarning({ server: sign('old', 'DNS:a.example', 0), node })
  t.match(warning, /^server\.certificate_file: .* expired on .* Renew it\./)
  t.equal(expiryWarning({ server: sign('new', 'DNS:a.example'), node }), undefined)
  t.equal(expiryWarning({ server: {}, node }), undefined)
  t.end()
})

t.test('a renewed certificate is loaded, whichever of its files changes first', async (t) => {
  const { sign } = authority(t)
  const [one, two] = [sign('one', 'DNS:a.example'), sign('two', 'DNS:a.example')]
  const { files, put } = served(t, one)
  const told: string[] = []
  const log: Log = Object.assign(Object.create(silent) as Log, {
    error: (_fields: unknown, text: string) => void told.push(text),
  })
  const live = new LiveCertificate({ files, pair: readCertificatePair(files), log })
  const taken: string[] = []
  live.onChange(({ cert }) => taken.push(cert))

  live.check()
  put('key_file', two.key_file)
  live.check()
  put('certificate_file', two.certificate_file)
  live.check()
  t.same(taken, [readFileSync(two.certificate_file, 'utf8')])
  t.same(told, [], 'a short mismatch during the renewal is not logged')

  put('key_file', one.key_file)
  for (let looks = 0; looks < 4; looks++) live.check()
  t.equal(told.length, 1, 'a lasting mismatch is logged once')
  live.check({ requested: true })
  t.equal(told.length, 1)
  t.equal(taken.length, 1)
  t.equal(live.pair.cert, taken[0], 'the previous certificate stays in use')

  rmSync(files.key_file)
  live.check({ requested: true })
  t.equal(told.length, 2, 'a requested check logs an error immediately')
  put('key_file', two.key_file)
  live.check()
  t.equal(taken.length, 1, 'the certificate in use is not loaded again')

  const old = sign('old', 'DNS:a.example', 0)
  put('key_file', old.key_file)
  put('certificate_file', old.certificate_file)
  live.check()
  t.equal(told.at(-1), 'the certificate has expired')
})
