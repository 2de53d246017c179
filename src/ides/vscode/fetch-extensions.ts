import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { systemCode } from '../../errors.ts'
import { findProxy, proxyVariables } from '../../system/proxy-variables.ts'
import { CommandFailed } from '../install/command.ts'
import { knownMishap } from '../install/error.ts'
import { buildIn } from '../install/family.ts'
import type { FamilyPaths } from '../install/installed.ts'
import type { ExtensionChoice, InstallOptions } from '../install/options.ts'
import { galleryVariable, NO_GALLERY } from './gallery.ts'

/** How long the gallery may take to answer the first query, in ms. code-server itself waits for minutes. */
const GALLERY_MS = 10_000
const UNREACHABLE = 'The gallery of extensions is unreachable.'

interface Fetch {
  readonly choice: ExtensionChoice
  readonly codeServer: readonly string[]
  /** The empty folder that gets the extensions. */
  readonly directory: string
  readonly paths: FamilyPaths
}

/**
 * Lets code-server install extensions into a folder. It chooses the versions that fit, and adds what they depend on.
 * Returns the problem if it could not install all.
 */
export async function fetchExtensions(
  fetch: Fetch,
  options: InstallOptions,
): Promise<string | undefined> {
  const { names, gallery, vsixDirectory: folder } = fetch.choice
  if (folder === undefined) {
    const variables = { ...galleryVariable(gallery), ...withoutProxy(gallery, options.environment) }
    return run(fetch, names, variables, options)
  }
  let files: readonly string[]
  try {
    files = (await readdir(folder)).filter((name) => /\.vsix$/i.test(name))
  } catch (error) {
    return `The folder ${folder} (ides.vscode_vsix_directory) cannot be read: ${systemCode(error)}.`
  }
  const paths = files.toSorted().map((name) => join(folder, name))
  return run(fetch, paths, NO_GALLERY, options)
}

/** code-server ignores NO_PROXY. So this returns empty proxy variables if the site's gallery needs no proxy. */
function withoutProxy(
  gallery: string | undefined,
  environment: InstallOptions['environment'],
): Record<string, string> {
  if (gallery === undefined || findProxy(gallery, environment) !== undefined) return {}
  return Object.fromEntries(Object.keys(proxyVariables(environment)).map((name) => [name, '']))
}

async function run(
  { choice, codeServer: [program = '', ...words], directory, paths }: Fetch,
  wanted: readonly string[],
  variables: Readonly<Record<string, string>>,
  options: InstallOptions,
): Promise<string | undefined> {
  if (wanted.length === 0) return undefined
  const silence = new AbortController()
  const signal = AbortSignal.any([options.signal, silence.signal])
  const usesGallery = choice.vsixDirectory === undefined
  let timer: NodeJS.Timeout | undefined
  const onLine = (line: string): void => {
    // code-server prints the first line before its query, and a line for each extension after the answer.
    if (line.startsWith('Installing extensions') && usesGallery) {
      timer = setTimeout(() => silence.abort(), GALLERY_MS)
    } else if (/^(?:Installing extension|Extension) '/.test(line)) clearTimeout(timer)
  }
  // code-server writes its configuration and logs below the home directory.
  const home = join(directory, '.home')
  const places = { HOME: home, XDG_CONFIG_HOME: home, XDG_DATA_HOME: home }
  const installs = wanted.flatMap((each) => ['--install-extension', each])
  try {
    await buildIn(directory, { ...options, signal }, paths).run(
      [program, ...words, '--extensions-dir', directory, ...installs],
      { environment: { ...places, ...variables, VSCODE_IPC_HOOK_CLI: '' }, onLine },
    )
    return undefined
  } catch (error) {
    options.signal.throwIfAborted()
    if (silence.signal.aborted) return UNREACHABLE
    if (!(error instanceof CommandFailed)) throw error
    const mishap = knownMishap(error.output)?.replace('package registry', 'gallery of extensions')
    const [refusal] = /^Extension '.*' not found\.$|^Failed Installing.*$/m.exec(error.output) ?? []
    return `${mishap ?? refusal ?? 'code-server has reported an error.'} See ${paths.log}.`
  } finally {
    clearTimeout(timer)
    await rm(home, { recursive: true, force: true })
  }
}
