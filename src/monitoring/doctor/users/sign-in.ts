import { execa } from 'execa'
import { PAM } from '../../../system/linux/pam-codes.ts'
import { accountState } from '../../../system/pam/account-state.ts'
import type { Attempt } from '../../../system/pam/attempt.ts'
import { RunningAttempt } from '../../../system/pam/running-attempt.ts'
import { serviceTrouble } from '../../../system/pam/service-files.ts'
import { failed, ok, skipped, type Check, type Finding } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { accountLookedAt } from './checked-account.ts'

const LIMIT_MS = 15_000
const SLOW = 'Check the modules in the PAM service, and the LDAP or SSSD server.'

/** Asks PAM about an account, and checks its password if there is one. */
export const signIn: Check = {
  name: 'user-sign-in',
  area: 'users',
  looksAt: 'whether PAM accepts the account',
  async run(context) {
    if (!context.account.root) return skipped('Only root can check other accounts with PAM.')
    const { name } = await accountLookedAt(context)
    const { pam_service: service } = context.config.launcher
    if (serviceTrouble(service) !== undefined) return skipped('See the check "pam-service".')
    const begin = performance.now()
    const finding = await (context.password === undefined
      ? looksAt(context, service, name)
      : signsIn(context, service, name, context.password))
    if (performance.now() - begin < LIMIT_MS) return finding
    return failed(`PAM takes longer than ${LIMIT_MS / 1000} s to answer.`, SLOW)
  },
}

async function looksAt({ pam }: DoctorContext, service: string, name: string): Promise<Finding> {
  const { code, words } = accountState.parse(
    JSON.parse(await request([...pam.account, service, name])),
  )
  if (code === PAM.success)
    return ok(`PAM accepts ${name}. The password and further factors were not checked.`)
  const mend =
    code === PAM.newPasswordRequired || code === PAM.passwordExpired
      ? `Change the password: passwd ${name}`
      : `Check when account and password expire: chage --list ${name}`
  return failed(`PAM does not accept ${name}: ${words}.`, mend)
}

async function signsIn(
  { pam, config }: DoctorContext,
  service: string,
  user: string,
  password: string,
): Promise<Finding> {
  const minimumUid = config.launcher.minimum_uid
  const attempt: Attempt = {
    service,
    user,
    password,
    minimumUid,
    remoteHost: 'localhost',
    converses: true,
  }
  const running = new RunningAttempt()
  running.start(pam.authenticate, attempt, LIMIT_MS)
  const outcome = await running.next()
  if (outcome.outcome === 'unfinished') {
    running.abandon()
    const text = (outcome.prompt ?? outcome.messages.at(-1))?.text.trim()
    return skipped(
      `PAM needs more than a password from ${user}: "${text}". The sign-in page shows this text, so try the sign-in there.`,
    )
  }
  if (outcome.outcome === 'signed in') return ok(`${user} can sign in with this password.`)
  if (outcome.outcome === 'trouble') return failed(outcome.why, SLOW)
  return failed(
    `${user} cannot sign in: ${outcome.words}.`,
    `Try the password again, set a new one with "passwd ${user}", or check: chage --list ${user}`,
  )
}

// Runs in a separate program, because a PAM module may hang or crash.
async function request([program = '', ...args]: readonly string[]): Promise<string> {
  const { stdout } = await execa(program, args, {
    stdin: 'ignore',
    env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin' },
    extendEnv: false,
    cwd: '/',
    timeout: LIMIT_MS,
    killSignal: 'SIGKILL',
  })
  return stdout
}
