import type { Api } from '../../../api/api.ts'
import { imageRoutes } from '../../../api/images/images.ts'
import { clustersOfType, defaultCluster } from '../../../config/launcher-clusters.ts'
import { imageStore } from '../../../database/stores/images/image-store.ts'
import { listScheduleChoices } from '../../../database/stores/images/schedule-choices.ts'
import { schedulesUsing } from '../../../jobs/schedules/image-schedules.ts'
import { SiteImages } from '../../../images/site-images.ts'
import { SyncImages } from '../../../images/sync-images.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import type { WorkSubject } from './work.ts'

interface ImagesDeps {
  readonly work: WorkSubject
  readonly launcher: LauncherClient
  readonly hint: NodeControls['hint']
}

/** Container images on the servers of the nodes. */
export function wireImages(
  { node, live, database }: OpenedNode,
  { work, launcher, hint }: ImagesDeps,
) {
  const store = imageStore(database)
  const server = launcher.images
  const local = clustersOfType(live.config, 'local')
  const clusters = local.includes(defaultCluster(live.config)) ? [...local, null] : local
  const images = new SiteImages({
    node,
    store,
    server,
    clusters,
    sync: () => hint('sync-images'),
  })
  const awaited = () => {
    const jobs = work.runningJobs
      .all()
      .filter((job) => job.node === node && job.state === 'Pending')
    return new Set(jobs.map(({ imageDigest }) => imageDigest))
  }
  const readSchedules = async () => {
    const schedules = await listScheduleChoices(database)
    const { profiles } = live.config
    return (image: string) => schedulesUsing(image, schedules, { profiles, clusters })
  }
  return {
    images,
    routes: (api: Api) => imageRoutes(api, { images, readSchedules }),
    tasks: [new SyncImages({ node, images, store, server, awaited })],
  }
}
