import { stripVTControlCharacters } from 'node:util'
import { displayName } from '../../../auth/users/operator.ts'
import { Command } from 'commander'
import { visibleText } from '../../../log/visible-text.ts'
import { formatTime } from '../../../system/formats/format-time.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { apiCommand } from '../../api-command.ts'
import { type ClusterUser, ClusterUsers, type UserDetails } from '../../client/cluster-users.ts'
import { connectAsAdministrator } from '../../client/connect.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, type Teaching } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print, textTable } from '../../print.ts'
import {
  changeUsers,
  describePerson,
  isSelection,
  type Selection,
  selectUsers,
  withSelection,
} from '../../options/user-selection.ts'
import { eraseRefusal, skipReason } from '../../../auth/users/selection-rules.ts'

type Options = ConfigOptions & JsonOption
type Selecting = Options & Selection & { readonly yes?: true }

const NAME = ['<name>', 'the name of the user'] as const

export function userCommand(context: CliContext): Command {
  const command = describe(new Command('user'), {
    summary: 'add, list, lock and erase users, and reassign their names',
    description:
      'The users of Atelier. On the server you need access to the database, elsewhere a token with the scope admin, of an administrator or of a user with a role.',
    examples: [['atelier user lock ada --stop', 'ends all access of a user who has left']],
  })
  for (const commands of [showing, adding, locking, handingOver, erasing]) {
    for (const each of commands(context)) command.addCommand(each)
  }
  return command
}

function leaf(name: string, teaching: Teaching): Command {
  return apiCommand(name, teaching, withConfig)
}

/** Like `leaf`, for one user or a selection of users. */
function selecting(name: string, teaching: Teaching): Command {
  return withSelection(leaf(name, teaching))
    .argument('[name]', NAME[1])
    .option('--yes', 'make the change; without it, a selection is only shown')
}

async function usersOf(context: CliContext, options: Options): Promise<ClusterUsers> {
  return new ClusterUsers({ client: await connectAsAdministrator(context, options) })
}

function showing(context: CliContext): readonly Command[] {
  const list = leaf('list', {
    summary: 'show all users',
    description: 'Shows all users: whether they have access, who they are, and what they have.',
    examples: [['atelier user list', 'as a table']],
  })
  withSelection(list).action(async (options: Selecting) => {
    const items = await selectUsers(context, await usersOf(context, options), options)
    const headings = [
      'NAME',
      'ACCESS',
      'UID',
      'SIGNED IN',
      'SESSIONS',
      'JOBS',
      'TOKENS',
      'SCHEDULES',
      'PERSON',
    ]
    print(context, options, { text: textTable(headings, items.map(rowOf)), json: { items } })
  })

  const show = leaf('show', {
    summary: 'show a user',
    description:
      'Shows the identity of a user, and the sessions, failed sessions, jobs, tokens and schedules.',
    examples: [['atelier user show ada', 'also if the account is deleted']],
  })
    .argument(...NAME)
    .action(async (name: string, options: Options) => {
      const user = await (await usersOf(context, options)).get(name)
      print(context, options, { text: detailsText(user), json: user })
    })

  const log = leaf('log', {
    summary: 'show why a session of a user has failed',
    description: 'Shows the last lines of the log of a failed session. The audit log records this.',
    examples: [['atelier user log ada k3v9x2m7q1ab', 'with an id from "atelier user show ada"']],
  })
    .argument(...NAME)
    .argument('<session>', 'the id of the session')
    .action(async (name: string, id: string, options: Options) => {
      const json = await (await usersOf(context, options)).log(name, id)
      const tail = stripVTControlCharacters(json.logTail || 'This session has no log.')
      const lines = [json.reason ?? '', ...tail.replaceAll('\t', '  ').split(/\r?\n/)]
      print(context, options, { text: lines.map(visibleText).join('\n'), json })
    })
  return [list, show, log]
}

function adding(context: CliContext): readonly Command[] {
  const add = leaf('add', {
    summary: 'create an account on all nodes',
    description:
      'Creates a Linux account with a private home, and with the same uid on all nodes. It needs accounts.uids, which setup sets. Root then sets the password with passwd.',
    examples: [['atelier user add bob', 'afterwards run: passwd bob']],
  })
    .argument(...NAME)
    .action(async (name: string, options: Options) => {
      const user = await (await usersOf(context, options)).add(name)
      const text = `${name}  added with the uid ${user.uid}\nFor a sign-in with a password, run on the server that users reach: passwd ${name}`
      print(context, options, { text, json: user })
    })
  return [add]
}

function locking(context: CliContext): readonly Command[] {
  const lock = selecting('lock', {
    summary: 'end all access of a user',
    description:
      'Ends the sign-ins and open connections of a user on every node, revokes the tokens, pauses the schedules, cancels the waiting jobs and closes the shared apps. The user cannot sign in until you unlock the name.',
    examples: [
      ['atelier user lock ada', 'running sessions and jobs continue'],
      ['atelier user lock ada --stop --reason "Has left."', 'stops them too'],
      [
        'atelier user lock --group students --inactive-since 90d',
        'lists the users that --yes would lock',
      ],
    ],
  })
    .option('--reason <text>', 'a note for other administrators')
    .option('--stop', 'stop the sessions and jobs of the user too')
    .action(
      async (name: string | undefined, options: Selecting & { reason?: string; stop?: true }) => {
        const request = { reason: options.reason ?? null, stopWork: options.stop === true }
        const isMany = isSelection(name, options)
        const users = await usersOf(context, options)
        if (isMany) {
          return changeUsers(context, options, await selectUsers(context, users, options), {
            done: 'locked',
            skips: (each) => skipReason('lock', each),
            apply: (each, seen) => users.lock(each, request, seen).then(() => []),
          })
        }
        const user = await users.lock(name, request)
        const isRunning = !request.stopWork && user.counts.sessions + user.counts.jobs > 0
        const offer = `\nSessions or jobs are still running. To stop them: ${ownCommand(`user lock ${name} --stop`)}`
        print(context, options, { text: `${name}  locked${isRunning ? offer : ''}`, json: user })
      },
    )

  const unlock = selecting('unlock', {
    summary: 'let a locked user sign in again',
    description:
      'Lets a user sign in again. The tokens stay revoked, and the user must resume the schedules.',
    examples: [['atelier user unlock ada', 'ada can sign in again']],
  }).action(async (name: string | undefined, options: Selecting) => {
    const isMany = isSelection(name, options)
    const users = await usersOf(context, options)
    if (isMany) {
      return changeUsers(context, options, await selectUsers(context, users, options), {
        done: 'unlocked',
        skips: (each) => skipReason('unlock', each),
        apply: (each, seen) => users.unlock(each, seen).then(() => []),
      })
    }
    const user = await users.unlock(name)
    print(context, options, { text: `${name}  unlocked`, json: user })
  })
  return [lock, unlock]
}

function handingOver(context: CliContext): readonly Command[] {
  const rebind = leaf('rebind', {
    summary: 'let the same person continue with a new identity',
    description:
      'Lets the same person continue with another uid, or with another identity at the provider. Sign-ins end, and the history stays. As soon as uid or identity changes, the tokens are revoked and the schedules are paused.',
    examples: [
      ['atelier user rebind ada', 'after the account has got a new uid'],
      ['atelier user rebind --all', 'after a move to another identity provider'],
    ],
  })
    .argument('[name]', NAME[1])
    .option('--all', 'all users who have access')
    .action(async (name: string | undefined, options: Options & { all?: true }) => {
      if ((name === undefined) !== (options.all === true)) {
        throw new CommandFailure('USAGE', 'Give either the name of a user or --all.')
      }
      const users = await usersOf(context, options)
      const all = name === undefined ? await users.list() : []
      // The name of a user without access may have passed to another person.
      const skipped = all.filter(({ access }) => access !== 'admitted' && access !== 'former')
      const admitted = all.filter(({ access }) => access === 'admitted').map((each) => each.name)
      const items = []
      for (const each of name === undefined ? admitted : [name])
        items.push(await users.rebind(each))
      const text = [
        ...items.map((each) => `${each.name}  is bound again at the next sign-in`),
        ...skipped.map((each) => `${each.name}  skipped: ${each.access}`),
      ].join('\n')
      print(context, options, { text, json: { items, skipped } })
    })

  const rename = leaf('rename', {
    summary: 'let the same person continue under a new name',
    description:
      'Moves the tokens, schedules, history and lock of a user to a new name. Rename the account first, and keep its uid. Atelier changes no accounts or files.',
    examples: [
      ['atelier user rename ada ada.king', 'after the account was renamed'],
      ['atelier user rename ada ada.king --keep-account', 'ada.king signs in, and works as ada'],
    ],
  })
    .argument(...NAME)
    .argument('<new-name>', 'the new name')
    .option('--keep-account', 'only the identity provider has the new name; account and home stay')
    .action(async (name: string, to: string, options: Options & { keepAccount?: true }) => {
      const request = { to, keepAccount: options.keepAccount === true }
      const user = await (await usersOf(context, options)).rename(name, request)
      const text = `${name}  ${request.keepAccount ? 'signs in as' : 'renamed to'} ${to}`
      print(context, options, { text, json: user })
      for (const warning of user.warnings ?? []) context.stderr.write(`Warning: ${warning}\n`)
    })

  const release = leaf('release', {
    summary: 'free a name for another person',
    description:
      'Frees a name for another person. Sign-ins, tokens and a lock end. Ended sessions, jobs, history and schedules move to a former user, such as ada:former-1, and the schedules are paused. Variables and webhooks are removed. Home directories and volumes stay, and a warning names each of them.',
    examples: [
      ['atelier user release ada', 'the next ada begins without history and schedules'],
      ['atelier user release ada --data-to bob', 'bob gets the history and the schedules'],
    ],
  })
    .argument(...NAME)
    .option(
      '--data-to <name>',
      'the user who gets the data; the same name keeps it for the next person',
    )
    .action(async (name: string, options: Options & { dataTo?: string }) => {
      const users = await usersOf(context, options)
      const { dataTo, warnings } = await users.release(name, options.dataTo ?? null)
      const text = `${name}  released; its data belongs to ${dataTo}`
      print(context, options, { text, json: { name, dataTo, warnings } })
      for (const warning of warnings) context.stderr.write(`Warning: ${warning}\n`)
    })
  return [rebind, rename, release]
}

function erasing(context: CliContext): readonly Command[] {
  const exporting = leaf('export', {
    summary: 'print what Atelier stores about a user',
    description:
      'Prints the records of a user as JSON: identity, sessions, jobs, schedules, tokens and audit entries. It leaves out secrets, files and the output of jobs.',
    examples: [['atelier user export ada', 'for a request for access to personal data']],
  })
    .argument(...NAME)
    .action(async (name: string, options: Options) => {
      const json = await (await usersOf(context, options)).export(name)
      print(context, options, { text: JSON.stringify(json, null, 2), json })
    })

  const erase = selecting('erase', {
    summary: 'erase what Atelier stores about a user',
    description:
      "Erases the records of a user who has no access and no running work, for good, also the user's publications. Usage and the audit log keep their figures and actions under a pseudonym. A lock ends too, so disable the account first. The home directory stays.",
    examples: [
      ['atelier user erase ada --yes', 'erases a user who has left'],
      ['atelier user erase --list leavers.csv', 'lists the users that --yes would erase'],
    ],
  }).action(async (name: string | undefined, options: Selecting) => {
    const isMany = isSelection(name, options)
    const users = await usersOf(context, options)
    const selected = isMany ? await selectUsers(context, users, options) : [await users.get(name)]
    const apply = (each: string) => users.erase(each)
    const skips = (each: ClusterUser) => (isMany ? skipReason('erase', each) : undefined)
    await changeUsers(context, options, selected, {
      done: 'erased',
      apply,
      skips,
      refusal: eraseRefusal,
    })
  })
  return [exporting, erase]
}

function rowOf(user: ClusterUser): readonly string[] {
  const { name, access, role, uid, signedInAt, counts } = user
  const standing = `${role ?? access}${user.warning ? ', unconfirmed' : ''}`
  const { sessions, jobs, tokens, schedules } = counts
  const signedIn = signedInAt === null ? '-' : formatTime(signedInAt)
  return [
    name,
    standing,
    uid ?? '-',
    signedIn,
    sessions,
    jobs,
    tokens,
    schedules,
    describePerson(user) || '-',
  ].map(String)
}

function detailsText(user: UserDetails): string {
  const { lock, subject, signedInAt, accessEndsAt } = user
  const facts = [
    ['Person', describePerson(user)],
    ['Access', user.role ?? `${user.access}. ${user.refusal ?? ''}`],
    ['Roles', user.roles?.join(', ')],
    ['Warning', user.warning],
    ['Locked', lock && `${formatTime(lock.at)} by ${displayName(lock.by)}. ${lock.reason ?? ''}`],
    ['Uid', user.uid?.toString()],
    ['Identity', subject && `${subject} at ${user.issuer ?? ''}`],
    ['Signs in as', user.alias],
    ['Token subject', user.tokenSubject],
    ['Signed in', signedInAt && formatTime(signedInAt)],
    ['Access ends', accessEndsAt && formatTime(accessEndsAt)],
    ...user.sessions.map(({ id, name, state }) => ['Session', `${id}  ${state}  ${name ?? ''}`]),
    ...(user.failedSessions ?? []).map(({ id, name, at, reason }) => [
      'Failed session',
      [id, formatTime(at), name, reason].filter(Boolean).join('  '),
    ]),
    ...user.jobs.map(({ id, name, state }) => ['Job', `${id}  ${state}  ${name ?? ''}`]),
    ...user.tokens.map(({ id, name, scopes }) => ['Token', `${id}  ${scopes.join()}  ${name}`]),
    ...user.schedules.map(({ id, name, enabled }) => [
      'Schedule',
      `${id}  ${enabled ? 'active' : 'paused'}  ${name ?? ''}`,
    ]),
  ]
  const rows = facts.flatMap(([label, value]) => (label && value ? [[label, value]] : []))
  return textTable(['User', user.name], rows)
}
