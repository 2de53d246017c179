import type { Api } from '../../../api/api.ts'
import { appRoutes } from '../../../api/sessions/apps.ts'
import { ideRoutes } from '../../../api/sessions/ides.ts'
import { versionRoutes } from '../../../api/sessions/versions.ts'
import { Versions } from '../../../environments/versions.ts'
import { versionPaths } from '../../../ides/version-paths.ts'
import { configuredIdes } from '../../../ides/ides.ts'
import { SSH_ONLY_APP } from '../../../ides/ssh/ssh-only.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { Limits } from '../../../placement/limits.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { HomesSubject } from '../files/homes.ts'

/** Maximum duration of an installation of ipykernel, in ms. */
const INSTALL_MS = 300_000
/** How long a version that a helper has found can be chosen without a new search, in ms. */
const HELPER_CHOICE_MS = 3_600_000

/** A search reaches its time limit before it prints this much, so its list is never cut. */
const VERSIONS_SCRIPT = { name: 'versions', maxLength: 16 * 1024 * 1024 }

interface IdesDeps {
  readonly homes: HomesSubject
  readonly externalClusters: ExternalClusters
  readonly userLimits: Limits
}

/** What sessions run: the IDEs, the apps of the site, and the versions of Python and R. */
export function wireIdes(
  { live, log }: OpenedNode,
  { homes, externalClusters, userLimits }: IdesDeps,
) {
  const { config } = live
  const { runner } = homes
  const ides = configuredIdes(config, log)
  const apps = () => new Map(Object.entries({ ...SSH_ONLY_APP, ...live.config.apps }))
  const versions = new Versions({
    places: versionPaths(config),
    runAs: runner(VERSIONS_SCRIPT),
    glance: runner({ ...VERSIONS_SCRIPT, need: 'glance' }),
    install: runner({ name: 'ipykernel', limit: INSTALL_MS, partial: true }),
    ...(homes.usesHelpers && { choiceMs: HELPER_CHOICE_MS }),
    read: (output) => ides.readVersions(output, externalClusters.standard),
    log,
  })
  return {
    ides,
    apps,
    versions,
    routes(api: Api) {
      ideRoutes(api, { ides })
      appRoutes(api, { apps, userLimits })
      versionRoutes(api, { versions })
    },
  }
}
