import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdir, readdir, rm, stat, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { arch } from 'node:process'
import { z } from 'zod'
import { findProgram } from '../../../system/find-program.ts'
import { packageCommand } from '../../../system/package-manager.ts'
import { ROOT_FOLDER, VARIABLES_FILE, type WantedImage } from './image-protocol.ts'

const TOOLS = ['skopeo', 'umoci', 'crun']
const RESOLVE_TIMEOUT = '10m'
/** Ends a download from a registry that has stalled. */
const COPY_TIMEOUT = '2h'
const MAX_OUTPUT_BYTES = 8 * 1_048_576
const MAX_MESSAGE_LENGTH = 600
/** The failures of umoci that the server has caused, and not the image. */
const OF_SERVER = /no space|quota|input\/output|memory|too many open|read-only/i

/** An image that this server can never use, so that another download would not help. */
export class UnfitImage extends Error {}

const imageConfig = z.object({
  architecture: z.string(),
  config: z.object({ Env: z.array(z.string()).nullish() }).nullish(),
})

interface ImageToolsDeps {
  /** With the site's proxy, and the PATH that has the tools. */
  readonly environment: NodeJS.ProcessEnv
  /** Returns the file with the passwords of registries; undefined for skopeo's default. */
  readonly authFile: () => string | undefined
}

/** An empty folder for the files of one operation, and the signal that ends the operation. */
interface Workspace {
  readonly folder: string
  readonly signal?: AbortSignal
}

/** Fetches and unpacks images with skopeo and umoci. Methods throw an Error with the tool's own message. */
export class ImageTools {
  readonly #deps: ImageToolsDeps

  constructor(deps: ImageToolsDeps) {
    this.#deps = deps
  }

  /** Returns what to install if a tool is missing. */
  problem(): string | undefined {
    const missing = TOOLS.filter((name) => !findProgram(name, this.#deps.environment['PATH']))
    if (missing.length === 0) return undefined
    return `The server lacks ${missing.join(', ')}. To use images, run there as root: ${packageCommand(missing)}`
  }

  /** Returns the digest of a source's manifest. */
  async digestOf(source: string, workspace: Workspace): Promise<string> {
    const args = [
      `--command-timeout=${RESOLVE_TIMEOUT}`,
      'inspect',
      '--raw',
      ...this.#login(),
      withoutIgnoredTag(source),
    ]
    return `sha256:${createHash('sha256')
      .update(await this.#skopeo(args, workspace))
      .digest('hex')}`
  }

  /** Fills the workspace with the files of exactly this digest, and writes them to the disk. Also throws `UnfitImage`. */
  async fetch({ source, digest }: WantedImage, workspace: Workspace): Promise<void> {
    const { folder } = workspace
    // A relative path, because both tools would read a colon in the folder's path as the beginning of the tag.
    const layout = 'layout:image'
    const pinned = pinnedSource(source, digest)
    // umoci 0.4 cannot unpack layers in zstd.
    const format = '--dest-compress-format=gzip'
    const copy = ['copy', '--quiet', '--remove-signatures', format, ...this.#login()]
    await this.#skopeo(
      [`--command-timeout=${COPY_TIMEOUT}`, ...copy, pinned ?? source, `oci:${layout}`],
      workspace,
    )
    // Checked after the copy, so that a file that is replaced meanwhile does not pass.
    if (pinned === undefined && (await this.digestOf(source, workspace)) !== digest)
      throw new Error(`${source} contains another image than ${digest}.`)
    const json = await this.#skopeo(['inspect', '--config', `oci:${layout}`], workspace)
    const { architecture, config } = imageConfig.parse(JSON.parse(json.toString()))
    const own = arch === 'x64' ? 'amd64' : arch
    if (architecture !== own)
      throw new UnfitImage(
        `The image is for the processor ${architecture}, but the server has ${own}.`,
      )
    await this.#unpack(layout, workspace)
    await writeFile(join(folder, VARIABLES_FILE), JSON.stringify(config?.Env ?? []))
    await Promise.all(['layout', 'tmp'].map((name) => rm(join(folder, name), { recursive: true })))
    await this.#run('sync', ['--file-system', '.'], workspace)
  }

  async #unpack(layout: string, workspace: Workspace): Promise<void> {
    // With --rootless, umoci creates no devices, and no files of a uid that a person has on this server.
    const args = ['raw', 'unpack', '--rootless', '--image', layout, ROOT_FOLDER]
    await this.#run('umoci', args, workspace).catch(async (error: Error) => {
      // On a full disk, umoci may remove its files and crash before it names the cause.
      if (await lacksRoomToUnpack(workspace.folder)) throw new Error('ENOSPC', { cause: error })
      const hasRefused = (error.cause as { code?: unknown }).code === 1
      throw hasRefused && !OF_SERVER.test(error.message) ? new UnfitImage(error.message) : error
    })
  }

  #login(): readonly string[] {
    const file = this.#deps.authFile()
    return file === undefined ? [] : [`--authfile=${file}`]
  }

  async #skopeo(args: readonly string[], workspace: Workspace): Promise<Buffer> {
    // skopeo unpacks archives there, by default in /var/tmp.
    const temporary = join(workspace.folder, 'tmp')
    await mkdir(temporary, { recursive: true })
    return this.#run('skopeo', [`--tmpdir=${temporary}`, ...args], workspace)
  }

  #run(tool: string, args: readonly string[], { folder, signal }: Workspace): Promise<Buffer> {
    // The tool ends with the Launcher, whose successor removes the folder. Folders that a layer only implies get the umask.
    const script = 'umask 022; exec setpriv --pdeathsig KILL nice "$@"'
    const options = {
      cwd: folder,
      env: this.#deps.environment,
      encoding: 'buffer',
      maxBuffer: MAX_OUTPUT_BYTES,
      killSignal: 'SIGKILL',
      signal,
    } as const
    return new Promise((resolve, reject) => {
      execFile('/bin/sh', ['-c', script, 'sh', tool, ...args], options, (error, stdout, stderr) => {
        if (error === null) resolve(stdout)
        else
          reject(new Error(toolMessage(tool, stderr.toString() || error.message), { cause: error }))
      })
    })
  }
}

/** Returns whether the disk has less free space than even the packed image takes. */
async function lacksRoomToUnpack(folder: string): Promise<boolean> {
  const blobs = join(folder, 'layout/blobs/sha256')
  const files = await Promise.all((await readdir(blobs)).map((name) => stat(join(blobs, name))))
  const { bavail, bsize } = await statfs(folder)
  return bavail * bsize < files.reduce((sum, { size }) => sum + size, 0)
}

/** Drops the tag of `NAME:TAG@DIGEST`. Docker ignores that tag, and skopeo refuses it. */
export function withoutIgnoredTag(source: string): string {
  return source.startsWith('docker://') ? source.replace(/:[\w.-]+(?=@)/, '') : source
}

/** Returns the source that names this digest instead of its tag; undefined for a file, which has only one version. */
export function pinnedSource(source: string, digest: string): string | undefined {
  if (!source.startsWith('docker://')) return undefined
  return `${source.replace(/@.*$/, '').replace(/:[\w.-]+$/, '')}@${digest}`
}

/** Returns the last line of a tool's error output, or the first of a crash, as a sentence. The cause is at the end of such a line. */
export function toolMessage(tool: string, stderr: string): string {
  const line = /^panic: .*/m.exec(stderr)?.[0] ?? stderr.trim().split('\n').at(-1) ?? ''
  const message = (/\bmsg="(.*)"/.exec(line)?.[1] ?? line)
    .replaceAll(/\\+"/g, '"')
    // The address of a download may be signed.
    .replaceAll(/(https?:\/\/[^\s"?]+)\?[^\s"]*/g, '$1')
    .replaceAll(/\p{Cc}|\\+n/gu, ' ')
    .replace(/^[\s⨯]+/, '')
    .replace(/[\s.]+$/, '')
  const cut = message.length > MAX_MESSAGE_LENGTH ? '…' : ''
  return `${tool} failed: ${cut}${message.slice(-MAX_MESSAGE_LENGTH)}.`
}
