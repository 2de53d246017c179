import { appendFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  familyOf,
  type FamilyPaths,
  installCommand,
  type Installed,
  INSTALLED_FILE,
  readInstalled,
} from './installed.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { InstallBuild, InstallPlan } from './build.ts'
import { CommandFailed, runInstallCommand } from './command.ts'
import { makeBuild, publishBuild, removeOldBuilds } from './directory.ts'
import { installEnvironment } from './environment.ts'
import { withSystemTrust } from './system-trust.ts'
import { asInstallError, InstallError } from './error.ts'
import type { InstallOptions } from './options.ts'
import { InstallReport } from './report.ts'
import { runInstallSteps } from './steps.ts'
import { packStaticFiles } from '../static-files/pack.ts'

/** The timeout for a single command of an installation, in ms. */
const COMMAND_TIMEOUT_MS = 10 * 60_000

/**
 * Builds a family in a new folder and activates the build if it works. The caller must hold the family's lock.
 * Throws InstallError.
 */
export async function installFamily(
  options: InstallOptions,
  paths: FamilyPaths,
  plan: InstallPlan,
): Promise<void> {
  const { ide, log, signal } = options
  const report = new InstallReport({ file: paths.state, log, report: options.report })
  report.progress({ step: 'Starting', percent: 0 })
  let rescued = false
  try {
    await removeOldBuilds(paths)
    const directory = await makeBuild(paths)
    const build = buildIn(directory, options, paths)
    try {
      await runInstallSteps(plan.steps(build), (progress) => report.progress(progress))
      await completeBuild(build, { recipe: plan.recipe, versions: await plan.versions(build) })
      report.progress({ step: 'Trying the new build', percent: 99 })
      await tryOut(plan, build, { ide, paths })
      report.progress({ step: 'Compressing files for browsers', percent: 99 })
      await packStaticFiles(directory, familyOf(ide), signal)
      await publishBuild(paths, directory)
    } catch (error) {
      if (!signal.aborted) rescued = await rescue(plan, build, options)
      await rm(directory, { recursive: true, force: true, maxRetries: 3 })
      throw error
    }
    await report.end('installed')
    await removeOldBuilds(paths).catch((error: unknown) => {
      log.warn({ err: error, ide }, 'an old build of an IDE cannot be removed')
    })
  } catch (error) {
    const failure = asInstallError(error, ide, signal)
    const output = error instanceof CommandFailed ? error.output : undefined
    log.warn({ err: error, ide, output }, 'the installation of an IDE failed')
    await report.end(failure)
    if (!rescued) throw failure
  }
}

async function completeBuild(build: InstallBuild, installed: Installed): Promise<void> {
  await writeFile(join(build.directory, INSTALLED_FILE), `${JSON.stringify(installed)}\n`)
  await build.run(['chmod', '-R', 'a+rX,go-w', build.directory])
}

async function tryOut(
  plan: InstallPlan,
  build: InstallBuild,
  { ide, paths }: { ide: BuiltInIde; paths: FamilyPaths },
): Promise<void> {
  try {
    await plan.tryOut(build)
  } catch (cause) {
    await appendFile(paths.log, `${String(cause)}\n`)
    throw new InstallError(
      'The new build failed when the installer tried it, so sessions do not get it.',
      `Read the end of ${familyOf(ide)}.log in ides.directory, remove the cause, and run: ${installCommand(ide)}`,
      { cause },
    )
  }
}

async function rescue(
  plan: InstallPlan,
  build: InstallBuild,
  { ide, log, directory }: InstallOptions,
): Promise<boolean> {
  // An older build of the same family is better and stays.
  if ((await readInstalled(directory, familyOf(ide))) !== undefined) return false
  try {
    return (await plan.rescue?.(build, ide)) ?? false
  } catch (error) {
    log.warn({ err: error, ide }, 'the alternative installation of the IDE failed too')
    return false
  }
}

/** Returns what commands in a build's folder need, for these options. */
export function buildIn(
  directory: string,
  options: Omit<InstallOptions, 'ide'>,
  paths: FamilyPaths,
): InstallBuild {
  const environment = installEnvironment(options.environment)
  const { root, log, signal } = options
  return {
    directory,
    root,
    environment,
    log,
    run: (words, { cwd = directory, environment: extra, onLine, signal: own } = {}) =>
      withSystemTrust({ ...environment, ...extra }, (trusting) =>
        runInstallCommand({
          words,
          cwd,
          environment: trusting,
          logFile: paths.log,
          signal: own === undefined ? signal : AbortSignal.any([signal, own]),
          timeoutMs: COMMAND_TIMEOUT_MS,
          ...(onLine === undefined ? {} : { onLine }),
        }),
      ),
  }
}
