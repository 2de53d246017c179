import { clustersOfType, defaultCluster } from '../../../config/launcher-clusters.ts'
import { imageStore } from '../../../database/stores/images/image-store.ts'
import { clusterOf } from '../../../placement/chosen-resources.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { type Check, failed, ok } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'

/** Checks that the image of each resource profile exists in a Launcher cluster where the profile may run. */
export const profileImages: Check = {
  name: 'profile-images',
  area: 'sessions',
  looksAt: 'the container images of resource profiles',
  isFor: (config) => Object.values(config.profiles).some(({ image }) => image !== undefined),
  async run(context) {
    const { config } = context
    const all = [...new Set([defaultCluster(config), ...Object.keys(config.launcher.clusters)])]
    const missing: string[] = []
    for (const [name, { image, cluster }] of Object.entries(config.profiles)) {
      if (image === undefined) continue
      const clusters =
        cluster === undefined ? all : [clusterOf({ cluster }) ?? defaultCluster(config)]
      const offers = await Promise.all(clusters.map((place) => offersImage(context, place, image)))
      if (!offers.includes(true)) missing.push(`${image} of the profile ${name}`)
    }
    if (missing.length === 0) return ok('The images of all profiles exist.')
    return failed(
      `Sessions and jobs cannot start, because their cluster lacks the image ${missing.join(', and ')}.`,
      `Correct the key "image" of the profile, or add the image. On your own servers: ${ownCommand('image add NAME SOURCE')}`,
    )
  },
}

async function offersImage(
  context: DoctorContext,
  cluster: string,
  image: string,
): Promise<boolean> {
  const { config, launcher, user } = context
  if (clustersOfType(config, 'local').includes(cluster)) {
    const versions = await imageStore(await context.database()).versions()
    return versions.some(({ name }) => name === image)
  }
  // On Kubernetes, the images may depend on the user.
  const client = user === undefined ? launcher : launcher.as(user)
  const info = await client.clusterInfo(cluster).catch(() => {
    throw new CheckSkipped(`The Launcher does not list the images of the cluster ${cluster}.`)
  })
  return info.images.includes(image) || (info.supportsContainers && info.allowUnknownImages)
}
