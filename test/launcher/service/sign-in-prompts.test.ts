// Tests PAM's further prompts with the real pam_oath. Needs root and src/system/pam/authenticate.ts as built in dist/.
import { writeFileSync } from 'node:fs'
import { execa } from 'execa'
import t from 'tap'
import { readStat } from '../../../src/launcher/plugins/kit/processes.ts'
import { Conversations } from '../../../src/launcher/service/conversations.ts'
import type { OpenSignIn, SignInStep } from '../../../src/launcher/service/launcher.ts'
import type { SignInOptions } from '../../../src/launcher/service/sign-in.ts'
import { SignInThrottle } from '../../../src/launcher/service/sign-in-throttle.ts'
import { asksForPassword } from '../../../src/system/pam/attempt.ts'
import { RunningAttempt } from '../../../src/system/pam/running-attempt.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { byCode, makePamService, OATH } from '../../fixtures/identity/pam-service.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'
import { pidsWith } from './fixtures/launcher-fixture.ts'
import { PROGRAM, remoteHost, signInWith } from './fixtures/sign-in-by.ts'

function open(step: SignInStep): OpenSignIn {
  if ('user' in step) throw new Error('The user is signed in already.')
  return step
}

t.test('PAM can ask for more than the password', needs('accounts'), async (t) => {
  const { name: user, password } = await makeAccount(t)
  const prompt = { text: `One-time password (OATH) for \`${user}': `, isSecret: true }
  const PASSWORD = 'required pam_unix.so nodelay'
  const dialogue = (lines: readonly string[], options: Partial<SignInOptions> = {}) => {
    const all = [...lines.map((line) => `auth ${line}`), 'account required pam_permit.so']
    const signIn = signInWith(makePamService(t, ...all), options)
    t.teardown(() => signIn.stop())
    return {
      begin: async (given = password) =>
        open(await signIn.authenticate({ user, password: given, remoteHost, converses: true })),
      answer: ({ conversation }: OpenSignIn, answer?: string, as = user) =>
        signIn.answerPrompt({ conversation, user: as, answer }),
    }
  }

  await t.test('a code after the password, with the messages before it', async (t) => {
    const { begin, answer } = dialogue([
      PASSWORD,
      'optional pam_echo.so Open the app',
      `required ${byCode(t, user)}`,
    ])
    let step = await begin()
    t.strictSame(step.messages, [{ text: 'Open the app', isError: false }])
    while (step.prompt === null) step = open(await answer(step))
    t.strictSame([step.prompt, step.wasWrong], [prompt, false])
    await t.rejects(answer(step, OATH.codes[0], 'other'), { code: 'SIGN_IN_TIMED_OUT' })
    t.strictSame(await answer(step, OATH.codes[0]), { user })
    await t.rejects(answer(step, OATH.codes[1]), { code: 'SIGN_IN_TIMED_OUT' }, 'a step works once')
  })

  await t.test('a code before the password, and both must be right', async (t) => {
    const { begin, answer } = dialogue([`required ${byCode(t, user)}`, PASSWORD])
    t.strictSame(await answer(await begin(), OATH.codes[0]), { user })
    const wrong = { code: 'SIGN_IN_FAILED', message: 'The user name, password or code is wrong.' }
    await t.rejects(answer(await begin(), OATH.codes[0]), wrong)
    await t.rejects(answer(await begin('wrong'), OATH.codes[1]), wrong)
  })

  await t.test('a repeated prompt counts as a wrong answer', async (t) => {
    const throttle = new SignInThrottle({ now: () => 0 })
    const tries = Array<string>(6).fill(`sufficient ${byCode(t, user)}`)
    const { begin, answer } = dialogue([PASSWORD, ...tries, 'required pam_deny.so'], { throttle })
    let step = await begin()
    for (let count = 0; count < 4; count++) step = open(await answer(step, '000000'))
    t.strictSame([step.prompt, step.wasWrong], [prompt, true])
    await t.rejects(begin(), { code: 'TOO_MANY_REQUESTS' })
    t.strictSame(await answer(step, OATH.codes[0]), { user })
  })

  await t.test('the user sees a message while PAM waits for an approval', async (t) => {
    const folder = t.testdir({ wait: 'until [ -e "$1" ]; do sleep 0.1; done' })
    const waits = `required pam_exec.so /bin/sh ${folder}/wait ${folder}/approved`
    const { begin, answer } = dialogue([PASSWORD, 'optional pam_echo.so Pushed', waits])
    const step = await begin()
    t.strictSame([step.messages, step.prompt], [[{ text: 'Pushed', isError: false }], null])
    writeFileSync(`${folder}/approved`, '')
    t.strictSame(await answer(step), { user })
  })

  await t.test('pam_faillock counts a wrong code, but no prompt that timed out', async (t) => {
    const folder = t.testdir()
    const lines = [
      PASSWORD,
      `[success=1 default=bad] ${byCode(t, user)}`,
      `[default=die] pam_faillock.so authfail nodelay dir=${folder}`,
    ]
    const failures = async () =>
      (await execa('faillock', ['--dir', folder, '--user', user])).stdout.match(/ V$/gm)?.length ??
      0
    const programs = () => pidsWith(PROGRAM).filter((pid) => readStat(pid)?.parent === process.pid)
    const hasty = dialogue(lines, { promptLimit: 1 })
    const step = await hasty.begin()
    await until(() => programs().length === 0)
    await t.rejects(hasty.answer(step, OATH.codes[0]), { code: 'SIGN_IN_TIMED_OUT' })
    t.equal(await failures(), 0)
    const { begin, answer } = dialogue(lines)
    await t.rejects(answer(await begin(), '000000'), { code: 'SIGN_IN_FAILED' })
    t.equal(await failures(), 1)
  })
})

t.test('only prompts for the password get the password', async (t) => {
  const gets = (text: string) => asksForPassword({ style: 'secret', text })
  const passwords = ['Password: ', 'LDAP Password: ', 'Password for otp@CORP: ', 'First Factor: ']
  const others = [
    "One-time password (OATH) for `ann': ",
    'Verification code: ',
    'Second Factor: ',
    'Password & verification code: ',
  ]
  t.strictSame([...passwords, ...others].filter(gets), passwords)
  t.notOk(asksForPassword({ style: 'info', text: 'Your password expires soon.' }))
})

t.test('a client with many open sign-ins displaces only its own', async (t) => {
  const conversations = new Conversations({ limit: 3_600_000, most: 3 })
  const ids = ['a', 'b', 'b', 'b'].map((remoteHost) =>
    conversations.keep({ user: 'ann', remoteHost, running: new RunningAttempt(), hasPrompt: true }),
  )
  t.strictSame(
    ids.map((id) => conversations.take(id, 'ann')?.remoteHost),
    ['a', undefined, 'b', 'b'],
  )
})
