import type { Account } from '../../system/accounts/accounts.ts'
import { DEFAULT_ADMIN_GROUP } from '../answers.ts'
import { hashInputs } from '../record.ts'
import {
  type PlanInput,
  run,
  type Step,
  type StepContext,
  type StepPlan,
  wasInterrupted,
} from '../step.ts'

const STEP = 'admin-account'

/** True if setup creates the account of the first administrator, or was interrupted while it did so. */
export function createsAdmin(
  input: Pick<PlanInput, 'server' | 'record' | 'origin'>,
  name: string,
): boolean {
  if (isOfSite(input, name)) return false
  const earlier = input.record?.steps[STEP]
  const isSame = earlier?.inputs === hashInputs(name)
  if (isSame && earlier.isDone) return false
  return input.server.account(name) === undefined || (isSame && wasInterrupted(input, STEP))
}

/** True if the account comes with those of the other users. */
function isOfSite({ origin }: Pick<PlanInput, 'origin'>, name: string): boolean {
  return origin.site?.accounts?.some((account) => account.name === name) === true
}

/** Creates the first administrator's account. An account that exists keeps its password. */
export function adminAccountStep(context: StepContext): Step | undefined {
  const { answers, config, server, secrets } = context
  if (answers.signIn.method !== 'pam' || config.auth.method !== 'pam') return undefined
  const name = answers.signIn.admin
  return {
    name: STEP,
    title: `The account ${name}`,
    inputs: name,
    plan() {
      const account = server.account(name)
      const secret = secrets.adminPassword
      const setPassword = secret !== undefined && {
        ...run('chpasswd'),
        input: `${name}:${secret}\n`,
        secret,
      }
      if (isOfSite(context, name)) return { actions: [setPassword] }
      if (!createsAdmin(context, name)) {
        const isSystem = account !== undefined && account.uid < config.launcher.minimum_uid
        const conflict = `${name} is an account of the system, which cannot have sessions. Name a person's account in --admin.`
        return { conflicts: [isSystem && conflict] }
      }
      const { conflicts = [], actions = [] } =
        account === undefined ? planAccount(context, name) : planHome(context, account)
      return { conflicts, actions: [...actions, setPassword] }
    },
  }
}

/** useradd creates the home last, so an interruption may leave the account without one. */
function planHome({ origin, server }: StepContext, { name, home }: Account): StepPlan {
  const isMissing = origin.kind !== 'join' && server.stat(home) === undefined
  return { actions: [isMissing && run('mkhomedir_helper', name, '077')] }
}

function planAccount({ answers, origin, server }: StepContext, name: string): StepPlan {
  // Debian 12 would let all accounts read the home.
  const useradd = ['useradd', '--shell', '/bin/bash', '--key', 'HOME_MODE=0700']
  const earlier = origin.site?.admin?.name === name ? origin.site.admin : undefined
  if (earlier === undefined) {
    const home = `${answers.homes}/${name}`
    const owner = server.stat(home)?.uid
    const signIn = origin.site?.answers.signIn
    const isFromDirectory = signIn?.method === 'pam' && signIn.admin === name
    return {
      conflicts: [
        isFromDirectory &&
          `The site's administrator ${name} comes from a directory that this server does not use. Connect that directory first.`,
        !isFromDirectory &&
          owner !== undefined &&
          `${home} exists and belongs to the uid ${owner}. If it is the home of ${name}, create the account first: useradd --uid ${owner} --home-dir ${home} --shell /bin/bash ${name}; passwd ${name}`,
      ],
      actions: [run(...useradd, '--create-home', '--home-dir', home, name)],
    }
  }
  const { uid, gid, home } = earlier
  const ids = ['--uid', `${uid}`, '--gid', `${gid}`, '--home-dir', home]
  const holder = server.account(uid)
  const needsHome = origin.kind === 'restore' && server.stat(home) === undefined
  return {
    conflicts: [
      holder &&
        `${name} needs the uid ${uid}, which belongs to ${holder.name} here. Give that account another uid.`,
    ],
    actions: [
      server.group(gid) === undefined && run('groupadd', '--gid', `${gid}`, name),
      run(...useradd, ...ids, needsHome ? '--create-home' : '--no-create-home', name),
    ],
  }
}

/** Adds the first administrator to the group of administrators. */
export function adminGroupStep(context: StepContext): Step | undefined {
  const { answers, config, server } = context
  const { method, admin_group: group } = config.auth
  if (answers.signIn.method !== 'pam' || method !== 'pam' || group === undefined) return undefined
  const name = answers.signIn.admin
  return {
    name: 'admin-group',
    title: `The group ${group}`,
    inputs: name,
    plan: () => ({
      actions:
        isOfSite(context, name) && group === DEFAULT_ADMIN_GROUP
          ? []
          : [
              // The id of a system group leaves the next user's id free for that user's own group.
              server.group(group) === undefined && run('groupadd', '--system', group),
              !server.groupsOf(name).includes(group) && run('gpasswd', '--add', name, group),
            ],
    }),
  }
}
