import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import { carryOut, type CarryOutDeps, runCommand, StepFailure } from '../../setup/carry-out.ts'
import { closingText } from '../../setup/closing-text.ts'
import { describeSteps } from '../../setup/describe-plan.ts'
import { PATHS } from '../../setup/paths.ts'
import { planSetup } from '../../setup/plan.ts'
import { thisServer } from '../../setup/read-server.ts'
import {
  findOwnUrl,
  readDatabase,
  readOwnDatabase,
  readSurroundings,
} from '../../setup/read-surroundings.ts'
import { parseRecord } from '../../setup/record.ts'
import { findServerRefusal, hasNoConfig } from '../../setup/refusals.ts'
import { planRemoval } from '../../setup/removal.ts'
import type { Server } from '../../setup/server.ts'
import { describeSite, type Site } from '../../setup/site.ts'
import { hasBegun, type PlanInput } from '../../setup/step.ts'
import { findRemoteUrl } from '../../setup/steps/secrets.ts'
import { readStoredSite } from '../../setup/stored-site.ts'
import { packageManager } from '../../system/package-manager.ts'
import { ProcessLock } from '../../system/process-lock.ts'
import { proxyVariables } from '../../system/proxy-variables.ts'
import type { CliContext } from '../context.ts'
import { CommandFailure } from '../failure.ts'
import { checkFirst, requireNoOtherFirst } from './check-first.ts'
import { askToCloseHomes, collectAnswers, collectSecrets } from './collect-answers.ts'
import type { SetupFlags } from './flags.ts'
import { findTerminal, Questions } from './questions.ts'
import { readOrigin } from './read-origin.ts'
import { refusal } from './refusal.ts'

type SetupDeps = CarryOutDeps & { readonly server: Server }

const DRY_RUN = 'This was a dry run, which has changed nothing.'

/** These would lead Atelier's commands to another configuration, server or user. */
const MISLEADING = ['ATELIER_CONFIG', 'ATELIER_ADDRESS', 'ATELIER_TOKEN', 'SUDO_USER']

/** Runs `atelier setup`. */
export async function runSetup(context: CliContext, flags: SetupFlags): Promise<void> {
  if (!context.account.root) throw new CommandFailure('SETUP_REFUSED', 'Run setup as root.')
  const server = openServer(context)
  const print = (text: string) => void context.stdout.write(`${text}\n`)
  const deps = { server, recordFile: PATHS.record, environment: commandEnvironment(context), print }
  const act = () => (flags.remove ? remove(flags, deps) : planAndRun(context, flags, deps))
  // Setup itself runs this check, so it takes no lock.
  if (flags.checkFirst) return checkFirst(server, deps)
  if (flags.dryRun) return act()
  const lock = new ProcessLock({
    file: PATHS.lock,
    refusal: (holder) => `Another setup is running on this server (process ${holder}).`,
  })
  await lock.acquire()
  try {
    if (flags.follow !== undefined) await checkFirst(server, deps)
    await act()
  } finally {
    await lock.release()
  }
}

/** Describes the site for a backup, as its first server has it. Returns undefined unless setup has made this server. Throws an Error. */
export async function readOwnSite(context: CliContext): Promise<Site | undefined> {
  if (!context.account.root || !existsSync(PATHS.record)) return undefined
  const server = openServer(context)
  const [record, url] = [parseRecord(server.read(PATHS.record)), findOwnUrl(server)]
  if (record === undefined || url === undefined) return undefined
  const site = describeSite(server, record.answers, await readDatabase({ url }))
  const isStored = record.answers.database === 'local' && site.authority !== undefined
  return record.origin === 'join' && isStored ? readStoredSite(site) : site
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

async function planAndRun(context: CliContext, flags: SetupFlags, deps: SetupDeps): Promise<void> {
  const { server, print } = deps
  const input = await collectInput(context, flags, server)
  const { steps, conflicts, checks, context: planned } = planSetup(input)
  const hasActions = steps.some(({ actions }) => actions.length > 0)
  if (flags.dryRun && hasActions) print(`${describeSteps(steps)}\n`)
  if (conflicts.length > 0 || planned === undefined) throw refusal(...conflicts)
  if (flags.dryRun) return print(hasActions ? DRY_RUN : 'There is nothing to do.')
  const { answers, origin, record } = input
  const start = {
    steps: {},
    files: {},
    ...record,
    answers,
    origin:
      origin.kind === 'new' && record?.origin === 'restore' && hasBegun(input, 'services')
        ? record.origin
        : origin.kind,
    nodeName: planned.config.node.name,
  }
  if (!hasActions) print('Setup has nothing to change, and only checks this server.')
  const beforeStep = async (name: string) => {
    if (name === 'services' && origin.kind === 'restore' && origin.isPromotion && origin.site)
      await requireNoOtherFirst(server, origin.site, deps)
  }
  try {
    await carryOut(steps, start, { ...deps, beforeStep })
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error
    const isDoctor = error.step.name === 'doctor'
    if (isDoctor) print(`\n${closingText(planned, steps)}\n`)
    const cause = isDoctor
      ? 'All steps are done, but the doctor has found the problems above.'
      : `The step "${error.step.title}" has stopped: ${error.message}`
    const message = `${cause}\nCorrect the cause, and run the same command again. Setup then continues there.`
    throw new CommandFailure('SETUP_FAILED', message, { cause: error })
  }
  for (const check of checks) await runCommand(check, deps)
  print(`\n${closingText(planned, steps)}`)
}

async function collectInput(
  context: CliContext,
  flags: SetupFlags,
  server: Server,
): Promise<PlanInput> {
  const known = await readOrigin(server, flags)
  // Checks the server first, so that administrators answer no questions in vain.
  const problem = findServerRefusal(known)
  if (problem !== undefined) throw refusal(problem)
  const questions = new Questions(flags, findTerminal(context))
  const answers = await collectAnswers(questions, known)
  const closesHomes = await askToCloseHomes(questions, answers, known)
  const secrets = await collectSecrets(questions, answers, known)
  const url = findRemoteUrl({ ...known, answers, secrets })
  const authority = known.origin.site?.authority?.certificate
  return {
    ...known,
    ...(await readSurroundings(
      server,
      answers,
      url === undefined ? undefined : { url, authority },
    )),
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

async function remove({ dryRun }: SetupFlags, deps: SetupDeps): Promise<void> {
  const { server, print } = deps
  const record = parseRecord(
    server.read(PATHS.record) ?? (hasNoConfig(deps) ? server.read(PATHS.removedRecord) : undefined),
  )
  if (record === undefined)
    throw refusal('Setup has not made this server, so it has nothing to undo.')
  const removal = planRemoval({
    server,
    record,
    ownDatabase: await readOwnDatabase(server),
    now: Date.now(),
  })
  const { actions, conflicts } = removal
  if (conflicts.length > 0) throw refusal(...conflicts)
  if (dryRun)
    return print(
      `${describeSteps([{ name: 'remove', title: 'Removal', inputs: '', actions }])}\n\n${DRY_RUN}`,
    )
  for (const action of actions) await runCommand(action, deps)
  print(`\n${removal.closingText}`)
}
