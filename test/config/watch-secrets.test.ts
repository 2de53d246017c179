import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { LiveConfig, type ReloadReport } from '../../src/config/live-config.ts'
import { loadConfig } from '../../src/config/load.ts'
import { SecretWatch } from '../../src/config/watch-secrets.ts'
import { until } from '../fixtures/until.ts'

const OLD_URL = 'postgres://atelier:old@db/atelier'
const TOKEN = 'a-token-for-prometheus'

/** Watches a configuration in which this key comes from a file. */
function watching(t: Test, key: string, first: string) {
  const directory = t.testdir()
  const [file, secretFile] = [join(directory, 'atelier.toml'), join(directory, 'secret')]
  const write = (text: string) => {
    writeFileSync(`${secretFile}.new`, `${text}\n`, { mode: 0o600 })
    renameSync(`${secretFile}.new`, secretFile)
  }
  write(first)
  writeFileSync(file, `${key}_file = "${secretFile}"\n`)
  const secrets = new SecretWatch()
  t.teardown(() => secrets.follow([]))
  const live = new LiveConfig(
    loadConfig({ file, dataDirectory: '/data', onSecretFiles: (files) => secrets.follow(files) }),
  )
  const reports: ReloadReport[] = []
  secrets.start(live, (more) => reports.push(...more))
  writeFileSync(file, 'log.level = "debug"\n', { flag: 'a' })
  return {
    live,
    /** Writes again and again, because the watch takes its first look later. */
    rotate: async (text: string) => {
      await until(() => reports.length > 0 || void write(text))
      return reports.at(-1)
    },
  }
}

t.jobs = 4

t.test('a new password of the database applies, and no other edit does', async (t) => {
  const { live, rotate } = watching(t, 'database.url', OLD_URL)
  t.strictSame((await rotate('postgres://other:new@db/atelier'))?.about, ['database.url'])
  t.equal(live.config.database.url, 'postgres://other:new@db/atelier')
  t.equal(live.config.log.level, 'info')
})

t.test('another database needs a restart', async (t) => {
  const { live, rotate } = watching(t, 'database.url', OLD_URL)
  t.match(await rotate('postgres://atelier:new@elsewhere/atelier'), { text: /need a restart/ })
  t.equal(live.config.database.url, OLD_URL)
})

t.test('other secrets follow their files too', async (t) => {
  const { live, rotate } = watching(t, 'auth.proxied_secret', TOKEN)
  await rotate(`${TOKEN}-2`)
  t.equal(live.config.auth.proxied_secret, `${TOKEN}-2`)
})

t.test('an invalid secret is reported without its text, and the old one stays', async (t) => {
  const { live, rotate } = watching(t, 'metrics.token', TOKEN)
  const report = await rotate('tiny')
  t.equal(report?.level, 'error')
  t.match(String(report?.about), /^metrics\.token_file: .* content is invalid$/)
  t.notMatch(JSON.stringify(report), 'tiny')
  t.equal(live.config.metrics.token, TOKEN)
})
