import { type HeldLock, tryLock } from '../../system/process-lock.ts'
import { writeFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import {
  familyOf,
  familyPaths,
  type FamilyPaths,
  type IdeFamily,
  installCommand,
  readInstalled,
  whyBroken,
} from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { InstallBuild, InstallPlan } from './build.ts'
import { linkedFrom, prepareIdesDirectory } from './directory.ts'
import { asInstallError, InstallError } from './error.ts'
import { jupyterPlan } from '../jupyter/install-jupyter.ts'
import { buildIn, installFamily } from './family.ts'
import { isInstalling, readInstallState } from './state.ts'
import type { InstallOptions } from './options.ts'
import { rstudioPlan } from '../rstudio/install-rstudio.ts'
import { packStaticFiles } from '../static-files/pack.ts'
import { vscodePlan } from '../vscode/install-vscode.ts'
import { CommandFailed } from './command.ts'

export type InstallPlans = Readonly<Record<IdeFamily, InstallPlan>>

export function plansFor(options: Pick<InstallOptions, 'jupyter' | 'newestR'>): InstallPlans {
  return {
    jupyter: jupyterPlan(options.jupyter),
    vscode: vscodePlan,
    rstudio: rstudioPlan(options),
  }
}

/** How often a waiting installer checks the progress of the other one, in ms. */
const FOLLOW_MS = 300

/**
 * Installs an IDE if its recipe is new, its build is broken or `update` finds newer versions, and returns the outcome. An
 * installation succeeds completely or changes nothing. If another process installs the same IDE, this one waits and shares the
 * result. Throws InstallError.
 */
export async function installIde(
  options: InstallOptions,
  plans: InstallPlans = plansFor(options),
): Promise<string> {
  try {
    const plan = plans[familyOf(options.ide)]
    const outcome = await installAlone(options, plan)
    const more = await plan.addOns?.(options)
    return more === undefined ? outcome : `${outcome}; ${more}`
  } catch (error) {
    if (!(error instanceof InstallError || options.signal.aborted)) {
      options.log.warn({ err: error, ide: options.ide }, 'the installation of an IDE cannot start')
    }
    throw asInstallError(error, options.ide, options.signal)
  }
}

async function installAlone(options: InstallOptions, plan: InstallPlan): Promise<string> {
  const { ide, directory, root, account, update = false } = options
  const family = familyOf(ide)
  const paths = familyPaths(directory, family)
  await prepareIdesDirectory(directory, { root, ...(account === undefined ? {} : { account }) })
  const startedAt = new Date().toISOString()
  const free = await tryLock(paths.lock)
  const lock = free ?? (await follow(options, paths))
  try {
    const present = await readInstalled(directory, family)
    const isSame =
      present?.installed.recipe === plan.recipe && (await whyBroken(present.build)) === undefined
    const elsewhere = present && (await linkedFrom(directory, present.build))
    if (elsewhere !== undefined) return `linked from ${elsewhere}; update it there`
    // Builds of earlier releases lack these copies, and administrators may have added extensions.
    if (isSame) await packStaticFiles(present.build, family, options.signal)
    if (isSame && !update) return 'already installed'
    if (free === undefined && (await sharedSuccess(ide, paths, startedAt)) && isSame) {
      return 'installed'
    }
    await writeFile(paths.log, '', { mode: 0o600 })
    if (isSame) {
      options.report({ step: 'Looking for newer versions', percent: 0 })
      if (await isNewest(plan, buildIn(present.build, options, paths))) return 'already up to date'
    }
    await installFamily(options, paths, plan)
    return 'installed'
  } finally {
    await lock.release()
  }
}

async function follow(options: InstallOptions, paths: FamilyPaths): Promise<HeldLock> {
  for (;;) {
    const state = await readInstallState(paths.state)
    if (state !== undefined && isInstalling(state)) {
      options.report({ step: state.step ?? '', percent: state.percent ?? 0 })
    }
    const lock = await tryLock(paths.lock)
    if (lock !== undefined) return lock
    await delay(FOLLOW_MS, undefined, { signal: options.signal })
  }
}

/**
 * Returns whether the other installer has succeeded. If it failed, this throws its error, because an immediate retry is
 * useless. A killed installer leaves no result.
 */
async function sharedSuccess(ide: BuiltInIde, paths: FamilyPaths, since: string): Promise<boolean> {
  const state = await readInstallState(paths.state)
  if (state === undefined || state.time < since) return false
  if (state.state !== 'failed') return state.state === 'installed'
  throw new InstallError(
    state.message ?? 'The installation failed.',
    state.mend ?? installCommand(ide),
  )
}

/** Returns whether this finished build is up to date with the registry. */
async function isNewest(plan: InstallPlan, build: InstallBuild): Promise<boolean> {
  try {
    return await plan.isNewest(build)
  } catch (error) {
    // If the check fails, a new build fixes the problem or reports it.
    if (error instanceof CommandFailed) return false
    throw error
  }
}
