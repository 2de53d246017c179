import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { findProgram } from '../../../../system/find-program.ts'
import {
  imageFolder,
  parseImageReference,
  VARIABLES_FILE,
} from '../../../service/images/image-protocol.ts'
import { invalidRequest } from '../../../service/plugin-error.ts'
import { isVariableName } from '../../kit/start/start-script.ts'
import { findGpuDriver } from './gpu-driver.ts'
import { findLinkTargets } from './linked-paths.ts'
import { GPU_DRIVER, HOST_ROOT, SERVER_PATHS } from './runtime-config.ts'

/** The name of the OCI runtime. runc would move the job to a cgroup of its own, and cannot keep the groups. */
export const RUNTIME = 'crun'

const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
/** The variables that describe the image's own account or host. */
const NOT_OF_IMAGE = /^(HOME|USER|LOGNAME|SHELL|HOSTNAME|PWD|ATELIER_.*)$/

/** Where the plugin finds images, and what they show of the server. */
export interface ImageSettings {
  readonly directory: string
  /** The paths that images show beside the usual ones. A job does not start if one is missing. */
  readonly binds: readonly string[]
  /** The paths of Atelier's own programs. */
  readonly programs: readonly string[]
  /** The directory of the IDEs. It may not exist yet, or have links to a shared installation. */
  readonly ides?: string | undefined
  /** The folders with the OCI runtime, like $PATH. */
  readonly path: string | undefined
}

/** The image of one job. */
export interface JobImage {
  readonly name: string
  readonly folder: string
  readonly runtime: string
  readonly variables: Readonly<Record<string, string>>
  /** The paths of the server that all jobs in images see. */
  readonly paths: readonly string[]
  readonly driverFiles: readonly string[]
}

/** Returns the image that a submission names. Throws a PluginError if this server cannot run it. */
export async function findJobImage(reference: string, settings: ImageSettings): Promise<JobImage> {
  const { name, digest } = parseImageReference(reference) ?? {}
  if (name === undefined || digest === undefined)
    throw invalidRequest('This Launcher cluster takes an image only as NAME@DIGEST.')
  const folder = imageFolder(settings.directory, digest)
  if (!existsSync(folder)) throw invalidRequest(`This server does not have the image ${name}.`)
  const runtime = findProgram(RUNTIME, settings.path)
  if (runtime === undefined) throw invalidRequest(`This server needs ${RUNTIME} to run images.`)
  const entries = JSON.parse(readFileSync(join(folder, VARIABLES_FILE), 'utf8'))
  const driverFiles = await findGpuDriver(settings.path)
  const ides = settings.ides ? [settings.ides, ...(await findLinkTargets(settings.ides))] : []
  const present = [...SERVER_PATHS, ...settings.programs, ...ides].filter((path) =>
    existsSync(path),
  )
  return {
    name,
    folder,
    runtime,
    variables: imageVariables(z.array(z.string()).parse(entries), driverFiles.length > 0),
    paths: [...present, ...settings.binds],
    driverFiles,
  }
}

/** Returns the variables of a job in an image that sets these `NAME=value` entries. */
export function imageVariables(
  entries: readonly string[],
  hasGpuDriver: boolean,
): Readonly<Record<string, string>> {
  const all = new Map(
    entries.map((entry) => [entry.split('=', 1)[0] ?? '', entry.replace(/^[^=]*=?/, '')]),
  )
  // The homes of the server hide that of the image's own account.
  const isInOwnHome = (value: string) =>
    /^\/home\/[^:]+$/.test(value) && value.startsWith(`${all.get('HOME')}/`)
  const variables = Object.fromEntries(
    [...all].filter(
      ([name, value]) => isVariableName(name) && !NOT_OF_IMAGE.test(name) && !isInOwnHome(value),
    ),
  )
  const { PATH: path = DEFAULT_PATH, LD_LIBRARY_PATH: libraries } = variables
  return {
    ...variables,
    PATH: hasGpuDriver ? `${path}:${GPU_DRIVER}` : path,
    ...(hasGpuDriver && { LD_LIBRARY_PATH: libraries ? `${libraries}:${GPU_DRIVER}` : GPU_DRIVER }),
    ATELIER_HOST_ROOT: HOST_ROOT,
  }
}
