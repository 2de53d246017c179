import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import { carryOut, runCommand, StepFailure } from '../../setup/carry-out.ts'
import { closingText } from '../../setup/closing-text.ts'
import { describeSteps } from '../../setup/describe-plan.ts'
import { PATHS } from '../../setup/paths.ts'
import { planSetup } from '../../setup/plan.ts'
import { readSurroundings, thisServer } from '../../setup/read-server.ts'
import { parseRecord } from '../../setup/record.ts'
import { findServerRefusal } from '../../setup/refusals.ts'
import type { Server } from '../../setup/server.ts'
import { describeSite, parseSiteDescription, type Site } from '../../setup/site.ts'
import type { Origin, PlanInput } from '../../setup/step.ts'
import { findRemoteUrl } from '../../setup/steps/secrets.ts'
import { readBackup } from '../../supervisor/backup-file.ts'
import { tryJson } from '../../system/fallbacks.ts'
import { packageManager } from '../../system/package-manager.ts'
import { ProcessLock } from '../../system/process-lock.ts'
import { proxyVariables } from '../../system/proxy-variables.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { askToCloseHomes, collectAnswers, collectSecrets } from './collect-answers.ts'
import type { SetupFlags } from './flags.ts'
import { findTerminal, Questions, readTextFile } from './questions.ts'

/** These would lead Atelier's commands to another configuration, server or user. */
const MISLEADING = ['ATELIER_CONFIG', 'ATELIER_ADDRESS', 'ATELIER_TOKEN', 'SUDO_USER']

/** Runs `atelier setup`. */
export async function runSetup(context: CliContext, flags: SetupFlags): Promise<void> {
  if (!context.account.root) throw new CommandFailure('SETUP_REFUSED', 'Run setup as root.')
  const server = openServer(context)
  if (flags.dryRun) return planAndRun(context, flags, server)
  const lock = new ProcessLock({
    file: PATHS.lock,
    refusal: (holder) => `Another setup is running on this server (process ${holder}).`,
  })
  await lock.acquire()
  try {
    await planAndRun(context, flags, server)
  } finally {
    await lock.release()
  }
}

/** Describes the site for a backup. Returns undefined unless setup has made this server. Throws like `describeSite`. */
export function readOwnSite(context: CliContext): Site | undefined {
  if (!context.account.root || !existsSync(PATHS.record)) return undefined
  const server = openServer(context)
  const record = parseRecord(server.read(PATHS.record))
  return record && describeSite(server, record.answers)
}

function openServer(context: CliContext): Server {
  const manager = packageManager()
  if (
    manager === undefined ||
    !existsSync(PATHS.nginxExamples) ||
    !existsSync('/run/systemd/system')
  ) {
    throw new CommandFailure(
      'SETUP_REFUSED',
      'Setup needs a server with systemd, and the Debian package or the RPM of Atelier. Without them, use "atelier start".',
    )
  }
  return thisServer(manager, commandEnvironment(context))
}

/** After "su" without a login, PATH lacks the folders of the administrator's commands. */
function commandEnvironment({ environment }: CliContext): NodeJS.ProcessEnv {
  const kept = Object.entries(environment).filter(([name]) => !MISLEADING.includes(name))
  const folders = [environment['PATH'], '/usr/sbin', '/usr/bin', '/sbin', '/bin']
  return {
    ...Object.fromEntries(kept),
    ...proxyVariables(environment),
    PATH: folders.filter(Boolean).join(delimiter),
  }
}

async function planAndRun(context: CliContext, flags: SetupFlags, server: Server): Promise<void> {
  const print = (text: string) => void context.stdout.write(`${text}\n`)
  const input = await collectInput(context, flags, server)
  const { steps, conflicts, checks, context: planned } = planSetup(input)
  const hasActions = steps.some(({ actions }) => actions.length > 0)
  if (flags.dryRun && hasActions) print(`${describeSteps(steps)}\n`)
  if (conflicts.length > 0 || planned === undefined) throw refusal(conflicts)
  if (flags.dryRun)
    return print(
      hasActions ? 'This was a dry run, which has changed nothing.' : 'There is nothing to do.',
    )
  const { answers, origin, record } = input
  const start = {
    steps: {},
    files: {},
    ...record,
    answers,
    origin: origin.kind === 'new' && record?.origin === 'restore' ? record.origin : origin.kind,
  }
  const deps = { server, recordFile: PATHS.record, environment: commandEnvironment(context), print }
  if (!hasActions) print('Setup has nothing to change, and only checks this server.')
  try {
    await carryOut(steps, start, deps)
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error
    const isDoctor = error.step.name === 'doctor'
    if (isDoctor) print(`\n${closingText(planned)}\n`)
    const cause = isDoctor
      ? 'All steps are done, but the doctor has found the problems above.'
      : `The step "${error.step.title}" has stopped: ${error.message}`
    const message = `${cause}\nCorrect the cause, and run the same command again. Setup then continues there.`
    throw new CommandFailure('SETUP_FAILED', message, { cause: error })
  }
  for (const check of checks) await runCommand(check, deps)
  print(`\n${closingText(planned)}`)
}

async function collectInput(
  context: CliContext,
  flags: SetupFlags,
  server: Server,
): Promise<PlanInput> {
  const known = {
    server,
    record: parseRecord(server.read(PATHS.record)),
    origin: await readOrigin(flags),
  }
  // Checks the server first, so that administrators answer no questions in vain.
  const problem = findServerRefusal(known)
  if (problem !== undefined) throw refusal([problem])
  const questions = new Questions(flags, findTerminal(context))
  const answers = await collectAnswers(questions, known)
  const closesHomes = await askToCloseHomes(questions, answers, known)
  const secrets = await collectSecrets(questions, answers, known)
  return {
    ...known,
    ...(await readSurroundings(answers.site, findRemoteUrl({ ...known, answers, secrets }))),
    answers,
    secrets,
    closesHomes,
    random: {
      password: randomBytes(20).toString('hex'),
      clusterKey: randomBytes(32).toString('base64'),
    },
    siteFile: questions.option('siteFile', resolve),
    idesFile: questions.option('idesFile', resolve),
  }
}

async function readOrigin({ join, restore }: SetupFlags): Promise<Origin> {
  if (join !== undefined) {
    const site = parseSiteDescription(tryJson(readTextFile(join)), join)
    return { kind: 'join', site }
  }
  if (restore === undefined) return { kind: 'new' }
  const { about, tables } = await readBackup(restore)
  // A damaged backup must show before anything is installed.
  for await (const table of tables) void table
  const site = about.site === undefined ? undefined : parseSiteDescription(about.site, restore)
  const { madeAt, clusterKey } = about
  return { kind: 'restore', file: resolve(restore), madeAt, clusterKey, site }
}

function refusal(conflicts: readonly string[]): CommandFailure {
  const list = conflicts.map((conflict) => `\n- ${conflict}`).join('')
  return new CommandFailure('SETUP_REFUSED', `Setup has changed nothing, because of this:${list}`)
}
