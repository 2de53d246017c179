import { join } from 'node:path'
import { execa } from 'execa'
import { clusterOf, type Lab, type Turn } from './lab.ts'
import { patiently } from './person.ts'

const PACK = join(import.meta.dirname, '../../fixtures/images/pack-programs.sh')

/** The lab's image, which runs only shell scripts. */
export const IMAGE = 'shell'
export const IMAGE_VERSIONS = ['one', 'two', 'three'] as const

export function imageSource({ run }: Pick<Lab, 'run'>, version: string): string {
  return `oci-archive:${join(run.root, `image-${version}.tar`)}`
}

/** Adds the image, and waits until the servers have it. Release 0.4.0 has no images. */
export async function addImage(lab: Lab): Promise<void> {
  if (lab.run.release !== undefined) return
  for (const version of IMAGE_VERSIONS)
    await execa(PACK, [imageSource(lab, version).replace('oci-archive:', ''), version, '/bin/bash'])
  const source = imageSource(lab, IMAGE_VERSIONS[0])
  await lab.administrator.api('POST', '/images', { name: IMAGE, source })
  await patiently('the servers have the image', async () => {
    type Images = { items: { nodes: { state: string }[] }[] }
    const { items } = await lab.administrator.api<Images>('GET', '/images')
    return items.every(({ nodes }) => nodes.every(({ state }) => state === 'ready'))
  })
}

/** Removes the image, so that the servers delete its files. */
export async function removeImage({ run, administrator }: Lab): Promise<void> {
  if (run.release === undefined) await administrator.insist('DELETE', `/images/${IMAGE}`)
}

/** Returns the cluster or the image for a job that needs only a shell. */
export function placeOfShellJob(turn: Turn): object {
  const place = clusterOf(turn)
  if (place.cluster !== undefined || turn.lab.run.release !== undefined) return place
  return turn.random.chance(50) ? { options: { image: IMAGE } } : place
}
