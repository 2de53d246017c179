import { execFile } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { ownCommand } from '../../../system/own-command.ts'
import {
  optionsIn,
  problemWithOptions,
  readServerInstallation,
  STANDARD_SERVER,
} from '../server-installation.ts'
import type { BackendDeps } from './backend.ts'
import type { Environment, FrontSettings, ServerSettings } from './protocol.ts'
import { SERVER_OPTIONS } from './server-options.ts'

/** Where an image may have RStudio Server. These are the places at which nodes look on their own server. */
const IMAGE_SERVERS = ['/usr/local/bin/rserver', '/usr/bin/rserver', STANDARD_SERVER]

/** An RStudio Server, or the folder of the RStudio that Atelier installed. */
export type ChosenRStudio = { readonly server: ServerSettings } | { readonly build: string }

type Offer = Pick<FrontSettings, 'server' | 'build' | 'buildForImages'>

/** Returns the RStudio that the node has chosen. Throws if this host lacks it. */
export function chooseOnHost({ server, build }: Offer): ChosenRStudio {
  if (server !== undefined && existsSync(server.file)) return { server }
  if (build !== undefined && existsSync(build)) return { build }
  const paths = [server?.file, build].filter((path) => path !== undefined).join(' or ')
  throw new Error(`This host has no ${paths}. An administrator must install RStudio here.`)
}

/** Returns the image's own RStudio Server, or else the node's RStudio. Throws if neither can run here. */
export async function chooseInImage(
  offer: Offer,
  { environment, log }: Pick<BackendDeps, 'environment' | 'log'>,
  imageServers: readonly string[] = IMAGE_SERVERS,
): Promise<ChosenRStudio> {
  // The node's path may lead to another program here, so the front checks it like the others.
  const files = [...imageServers, ...(offer.server ? [offer.server.file] : [])]
  const realFiles = files.filter((file) => existsSync(file)).map((file) => realpathSync(file))
  for (const file of new Set(realFiles)) {
    const server = await checkServer(file, environment)
    if (typeof server === 'object') return { server }
    log(`This session does not use ${file}. ${server}`)
  }
  const build = offer.build ?? offer.buildForImages
  if (build !== undefined && existsSync(build)) return { build }
  throw new Error(
    `This image has no usable RStudio Server. Choose an image with version 2024.12 or newer, or ask an administrator to run: ${ownCommand('ide install rstudio')}`,
  )
}

/** Returns the settings for this server, or a sentence that says why it cannot run the session. */
async function checkServer(file: string, env: Environment): Promise<ServerSettings | string> {
  const installation = readServerInstallation(file)
  if (installation.isWorkbench) return 'It belongs to Posit Workbench.'
  const help = await new Promise<string>((resolve) => {
    execFile(file, ['--help'], { env }, (_, stdout) => resolve(stdout))
  })
  const options = optionsIn(help)
  const lacks = SERVER_OPTIONS.filter((name) => !options.has(name))
  const { rsession } = installation
  return problemWithOptions(installation, options) ?? { file, rsession, lacks }
}
