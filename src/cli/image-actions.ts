import { resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { formatTime } from '../system/formats/format-time.ts'
import { ownCommand } from '../system/own-command.ts'
import { type ClusterImage, ClusterImages } from './client/cluster-images.ts'
import { connect } from './client/connect.ts'
import type { CliContext } from './context.ts'
import type { JsonOption } from './describe.ts'
import { CommandFailure } from './failure.ts'
import type { ConfigOptions } from './options/config-options.ts'
import type { UserOption } from './options/user-option.ts'
import { print, textTable } from './print.ts'

/** How long the node may read a source, in ms. A large archive takes minutes. */
const RESOLVE_MS = 660_000
const POLL_INTERVAL_MS = 1000
/** A node that has not reported after this many polls has lost its Launcher. */
const MAX_SILENT_POLLS = 60

export type ImageOptions = ConfigOptions & JsonOption & UserOption & { readonly wait?: boolean }

export async function addImage(
  context: CliContext,
  { name, source }: { readonly name: string; readonly source: string },
  options: ImageOptions,
): Promise<void> {
  const images = await connectImages(context, options)
  await report(context, options, images, await images.add(name, withAbsolutePath(source)))
}

export async function updateImage(
  context: CliContext,
  { name, source }: { readonly name: string; readonly source: string | undefined },
  options: ImageOptions,
): Promise<void> {
  const images = await connectImages(context, options)
  const before = (await images.list()).find((image) => image.name === name)
  const image = await images.update(name, source && withAbsolutePath(source))
  if (image.digest === before?.digest) context.stderr.write('The source has no other version.\n')
  await report(context, options, images, image)
}

export async function listImages(context: CliContext, options: ImageOptions): Promise<void> {
  const items = await (await connectImages(context, options)).list()
  const rows = items.map(({ name, digest, updatedAt, nodes, source }) => [
    name,
    digest.slice(0, 'sha256:'.length + 12),
    formatTime(updatedAt),
    `${nodes.filter(({ state }) => state === 'ready').length} of ${nodes.length}`,
    source,
  ])
  const table = textTable(['NAME', 'DIGEST', 'UPDATED', 'NODES', 'SOURCE'], rows)
  const text =
    items.length === 0
      ? `No images found. Add one with: ${ownCommand('image add NAME SOURCE')}`
      : [table, ...items.flatMap(lackingLines)].join('\n')
  print(context, options, { text, json: { items } })
}

export async function removeImage(
  context: CliContext,
  name: string,
  options: ImageOptions,
): Promise<void> {
  const images = await connectImages(context, options)
  const { schedules = [] } = (await images.list()).find((image) => image.name === name) ?? {}
  await images.remove(name)
  const rows = schedules.map((schedule) => [schedule.id, schedule.user, schedule.name])
  const warning = [
    'These schedules use the image. Their runs fail until you add it again, or their owners choose another one:',
    textTable(['ID', 'USER', 'NAME'], rows),
  ]
  const text = [`${name}  removed`, ...(rows.length > 0 ? warning : [])].join('\n')
  print(context, options, { text, json: { name, removed: true, schedules } })
}

/** Prints an image after all nodes have it. Throws a CommandFailure if a node has failed. */
async function report(
  context: CliContext,
  options: ImageOptions,
  images: ClusterImages,
  first: ClusterImage,
): Promise<void> {
  const image = options.wait ? await awaitNodes(context, images, first) : first
  const lines = options.wait ? lackingLines(image) : []
  if (lines.length > 0) {
    const next = `Users can choose ${image.name}, and work waits if no node has it. To follow the nodes, run: ${ownCommand('image list')}`
    throw new CommandFailure('IMAGE_UNUSABLE', [...lines, next].join('\n'))
  }
  print(context, options, { text: `${image.name}  ${image.digest}`, json: image })
}

async function awaitNodes(
  { stderr }: CliContext,
  images: ClusterImages,
  first: ClusterImage,
): Promise<ClusterImage> {
  let image = first
  for (let polls = 0, shown = ''; ; polls++) {
    const busy = image.nodes.filter(
      ({ state }) => state === 'fetching' || (state === 'unknown' && polls < MAX_SILENT_POLLS),
    )
    if (busy.length === 0) return image
    const names = busy.map(({ name }) => name).join(', ')
    if (names !== shown) stderr.write(`Fetching ${image.name} on ${names} …\n`)
    shown = names
    await delay(POLL_INTERVAL_MS)
    const current = (await images.list()).find(({ name }) => name === first.name)
    if (current === undefined)
      throw new CommandFailure('IMAGE_NOT_FOUND', `${first.name} has been removed meanwhile.`)
    image = current
  }
}

/** Returns a line for each node that lacks the image. */
function lackingLines({ name: image, nodes }: ClusterImage): readonly string[] {
  return nodes
    .filter(({ state }) => state !== 'ready')
    .map(({ name, state, problem }) => {
      if (problem !== null) return `${name} cannot fetch ${image}. ${problem}`
      if (state === 'fetching') return `${name} is fetching ${image}.`
      return `${name} has not reported on ${image}. Check that it runs this release, and that its Launcher responds.`
    })
}

function withAbsolutePath(source: string): string {
  return source.replace(/(?<=^(?:oci|docker)-archive:).+/, (path) => resolve(path))
}

async function connectImages(context: CliContext, options: ImageOptions): Promise<ClusterImages> {
  return new ClusterImages({ client: (await connect(context, options)).waitingUpTo(RESOLVE_MS) })
}
