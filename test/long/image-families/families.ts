import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { TEST_CACHE } from '../../fixtures/cache.ts'

/** What install.sh has built. */
export const BUILT = realpathSync(join(TEST_CACHE, 'image-families'))

/** The stand-in for a family of published images. */
export interface Family {
  readonly name: string
  readonly hasR: boolean
  /** Whether it has JupyterLab, with kernels for Python, R and bash. The kernel for bash stands for others, such as Julia's. */
  readonly hasJupyter: boolean
  /** The modules that its own entrypoint lets Python import. */
  readonly modules: string
}

export const FAMILIES: readonly Family[] = [
  { name: 'rocker', hasR: true, hasJupyter: false, modules: 'six' },
  { name: 'stacks', hasR: true, hasJupyter: true, modules: 'six, pyspark' },
  { name: 'pytorch', hasR: false, hasJupyter: false, modules: 'six' },
]

/** Returns the image for skopeo. */
export function layoutOf({ name }: Family): string {
  return `oci:${BUILT}/${name}/layout:1`
}

interface ImageConfig {
  readonly User?: string
  readonly Env: readonly string[]
  readonly Entrypoint?: readonly string[]
}

/** Mounts a writable copy of the image $0 in a new mount namespace, and runs its arguments there as the user $1. */
const ENTER = `mount -t tmpfs tmpfs /mnt; mkdir /mnt/upper /mnt/work /mnt/root
mount -t overlay -o "lowerdir=$0,upperdir=/mnt/upper,workdir=/mnt/work" overlay /mnt/root
mount -t proc proc /mnt/root/proc; user=$1; shift
exec chroot --userspec="$user" /mnt/root /usr/bin/env -i "$@"`

/** Runs a script without Atelier, with the image's own user, variables and entrypoint, and returns its output. */
export async function runWithEntrypoint(family: Family, script: string): Promise<string> {
  const { stdout: json } = await execa('skopeo', ['inspect', '--config', layoutOf(family)])
  const { User = '0', Env, Entrypoint = [] } = (JSON.parse(json) as { config: ImageConfig }).config
  const command = [...Env, ...Entrypoint, 'sh', '-c', script]
  const root = join(BUILT, family.name, 'root')
  return (await execa('unshare', ['--mount', 'sh', '-ec', ENTER, root, User, ...command])).stdout
}
