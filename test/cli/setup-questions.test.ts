import { join } from 'node:path'
import t from 'tap'
import { collectAnswers, collectSecrets } from '../../src/cli/setup/collect-answers.ts'
import type { SetupFlags } from '../../src/cli/setup/flags.ts'
import { Questions } from '../../src/cli/setup/questions.ts'
import { ANSWERS, Machine } from '../setup/fixtures/planning.ts'
import { run } from './fixtures/run.ts'

const FLAGS = { site: ANSWERS.site, admin: 'ada', certificate: 'self-signed', ides: 'JupyterLab' }

/** Collects answers and secrets. With `typed`, there is a terminal. */
async function collect(flags: SetupFlags, typed?: string[], { server, record } = new Machine()) {
  const said: string[] = []
  const ask = async (question: string) => {
    const line = typed?.shift()
    if (line === undefined) throw new Error(`Nothing is left to type for: ${question}`)
    return line
  }
  const terminal = typed && { ask, askSecret: ask, say: (text: string) => void said.push(text) }
  const questions = new Questions(flags, terminal)
  const known = { server, record, origin: { kind: 'new' } } as const
  const answers = await collectAnswers(questions, known)
  const secrets = await collectSecrets(questions, answers, known)
  return { answers: JSON.parse(JSON.stringify(answers)) as unknown, secrets, said }
}

t.test('asks again after a wrong answer, and twice for a new password', async (t) => {
  const typed = [
    'a b',
    'https://Workbench.example.org/',
    '',
    ' Ada',
    'Self signed',
    'x',
    'y',
    ' z',
    ' z',
  ]
  const { answers, secrets, said } = await collect({ ides: 'jupyterlab' }, typed)
  t.strictSame(answers, ANSWERS)
  t.equal(secrets.adminPassword, ' z')
  t.match(said.join('\n'), /^"a b" is not a host name.*\nThe two passwords differ\.$/)
})

t.test(
  'without a terminal it names the missing option, and a dry run needs no secret',
  async (t) => {
    await t.rejects(collect({}), /Add --site\./)
    await t.rejects(collect(FLAGS), /Add --admin-password-file\./)
    t.strictSame((await collect({ ...FLAGS, dryRun: true })).answers, ANSWERS)
  },
)

t.test('a later run asks nothing, and an option replaces only its own answer', async (t) => {
  const machine = new Machine()
  machine.setUp()
  t.strictSame((await collect({}, [], machine)).answers, ANSWERS)
  t.strictSame((await collect({ certificate: 'certbot' }, [], machine)).answers, {
    ...ANSWERS,
    certificate: { kind: 'certbot' },
  })
})

t.test('reads the file of a secret as editors save it', async (t) => {
  const folder = t.testdir({
    windows: '\uFEFFpass word\r\n\r\n',
    utf16: Buffer.from('\uFEFFa', 'utf16le'),
    empty: '\n',
    two: 'a\nroot:b\n',
  })
  const read = (name: string) => collect({ ...FLAGS, adminPasswordFile: join(folder, name) })
  t.equal((await read('windows')).secrets.adminPassword, 'pass word')
  await t.rejects(read('utf16'), /--admin-password-file: .* is saved as UTF-16/)
  await t.rejects(read('empty'), /is empty/)
  await t.rejects(read('two'), /only one line/)
  await t.rejects(read('missing'), /does not exist/)
})

t.test('refuses an option that would have no effect', async (t) => {
  const refused = (flags: SetupFlags) => collect({ ...FLAGS, dryRun: true, ...flags })
  await t.rejects(refused({ network: '10.0.0.0/24' }), /--network needs --cluster/)
  await t.rejects(refused({ groups: 'staff' }), /--groups needs --sign-in openid/)
  await t.rejects(refused({ issuer: 'https://a' }), /--admin needs --sign-in pam/)
  await t.rejects(refused({ keyFile: '/k' }), /--key-file needs --certificate files/)
  t.match(await run('setup', '--join', 'f', '--site', 'a'), {
    code: 2,
    stderr: /cannot be used with/,
  })
  t.match(await run('setup'), { code: 1, stderr: /Run setup as root/ })
})
