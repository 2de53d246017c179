import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { installService, pamStyle } from '../../../src/system/pam/install-service.ts'
import { hasService, serviceTrouble, SERVICE_NAME } from '../../../src/system/pam/service-files.ts'
import { serviceText } from '../../../src/system/pam/service-text.ts'
import { run } from '../../cli/fixtures/run.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { makePamService } from '../../fixtures/identity/pam-service.ts'
import { needs } from '../../fixtures/needs.ts'
import { signInBy } from '../../launcher/service/fixtures/sign-in-by.ts'

t.test('the service file follows the style of the system and is never replaced', async (t) => {
  const folder = t.testdir({})
  const folders = [folder, join(folder, 'vendor')]
  t.equal(pamStyle(folders), 'plain')
  const styles = {
    'system-auth': 'system-auth',
    'password-auth': 'password-auth',
    'common-auth': 'common',
  }
  for (const [file, style] of Object.entries(styles)) {
    writeFileSync(join(folder, file), '')
    t.equal(pamStyle(folders), style)
  }
  const file = join(folder, 'atelier')
  t.match(serviceTrouble('atelier', folders), /atelier is missing.* npm run atelier -- pam install/)
  t.strictSame(installService('atelier', folders), { file, made: true })
  t.equal(readFileSync(file, 'utf8'), serviceText('common'))
  t.equal(statSync(file).mode & 0o777, 0o644)
  t.equal(serviceTrouble('atelier', folders), undefined)
  writeFileSync(file, '# mine\n')
  t.strictSame(installService('atelier', folders), { file, made: false })
  t.equal(readFileSync(file, 'utf8'), '# mine\n')
})

t.test('invalid names and services that need no password from root are refused', async (t) => {
  const folder = t.testdir({ su: '', other: '', good: '', 'a.b-c_9': '' })
  for (const name of [
    'su',
    'other',
    '../good',
    'good/',
    '.',
    '..',
    '',
    'sudo',
    'runuser-l',
    '-x',
  ]) {
    t.notOk(SERVICE_NAME.test(name), name)
    t.notOk(hasService(name, [folder]), name)
  }
  for (const name of ['good', 'a.b-c_9']) t.ok(hasService(name, [folder]), name)
})

t.test('users can sign in with the installed service', needs('accounts'), async (t) => {
  const { name: user, password } = await makeAccount(t)
  const authenticate = signInBy(makePamService(t, serviceText(pamStyle())))
  t.strictSame(await authenticate(user, password), { user })
  await t.rejects(authenticate(user, 'wrong'), { code: 'SIGN_IN_FAILED' })
})

t.test('pam install --print shows the service file without installing it', async (t) => {
  const { code, stdout } = await run('pam', 'install', '--print')
  t.equal(code, 0)
  t.equal(stdout, serviceText(pamStyle()))
  t.match(JSON.parse((await run('pam', 'install', '--print', '--json')).stdout), { text: stdout })
})
