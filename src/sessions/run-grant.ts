import type { IdeName } from '../config/ide-names.ts'
import type { ChosenApp } from '../ides/apps/chosen-app.ts'
import type { Versions, RequestedVersions } from '../environments/versions.ts'
import type { Ide } from '../ides/ide.ts'
import { isSshOnly } from '../ides/ssh/ssh-only.ts'
import type { SiteImages } from '../images/site-images.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import { inClusterOf, withNeedsOf } from '../placement/app-needs.ts'
import type { ResourceRequest } from '../placement/chosen-resources.ts'
import type { Grants } from '../placement/grants.ts'
import { HelperUnavailable } from './helper/helper-error.ts'
import { type Limits, requireSsh } from '../placement/limits.ts'
import type { NewGrant } from './session-store.ts'
import type { GpuPool } from '../placement/gpu-pool.ts'

export interface RunGrantDeps {
  readonly ideOf: (name: IdeName) => Pick<Ide, 'command'>
  readonly versions: Pick<Versions, 'choose'>
  readonly grants: Pick<Grants, 'grant'>
  readonly userLimits: Pick<Limits, 'of'>
  readonly gpus?: Pick<GpuPool, 'requireTotal'>
  readonly images?: Pick<SiteImages, 'choose'>
  readonly externalClusters: Pick<ExternalClusters, 'forSession'>
  /** The name of the Launcher cluster for sessions that choose none. */
  readonly defaultCluster: string
}

/**
 * Decides whether, where and with which resources a user can run an IDE or app now. Throws the errors of `Grants.grant`,
 * and IDE_MISSING, IDE_INSTALLING or VERSION_UNUSABLE.
 */
export async function grantRun(
  deps: RunGrantDeps,
  user: string,
  wanted: ResourceRequest & RequestedVersions & { readonly ide: IdeName; readonly id?: string },
  app: ChosenApp | undefined,
): Promise<NewGrant> {
  const { ide, options = null } = wanted
  const { defaultCluster } = deps
  if (app !== undefined && isSshOnly(app.table)) requireSsh(await deps.userLimits.of(user))
  const request = app === undefined ? wanted : inClusterOf(app, wanted, defaultCluster)
  const granted = await deps.grants.grant(user, { ...request, ide: app?.publication ? null : ide })
  if (app === undefined)
    await deps.ideOf(ide).command({ sessionId: '', prefix: '', home: '/', secret: '' })
  await deps.versions.choose(user, ide, wanted).catch((error: unknown) => {
    // The session then waits for the helper, and the reconciler checks the versions.
    if (!(error instanceof HelperUnavailable)) throw error
  })
  const cluster = await deps.externalClusters.forSession(granted.cluster ?? request.cluster ?? null)
  const grant = { options, ...granted, user, cluster }
  await deps.images?.choose({ ...grant, python: wanted.python, r: wanted.r })
  const whole =
    app === undefined
      ? grant
      : { ...withNeedsOf(app, grant, defaultCluster, await deps.userLimits.of(user)), app }
  await deps.gpus?.requireTotal(user, { ...whole, id: wanted.id })
  return whole
}
