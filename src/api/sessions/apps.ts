import { z } from 'zod'
import type { AppTables } from '../../ides/apps/chosen-app.ts'
import { isSshOnly } from '../../ides/ssh/ssh-only.ts'
import type { Limits } from '../../placement/limits.ts'
import type { Api } from '../api.ts'
import { PICTURE_RESPONSE, pictureAt } from '../site/picture.ts'
import { appResponse, appJson } from './app-json.ts'

export interface AppDeps {
  readonly apps: () => AppTables
  readonly userLimits: Pick<Limits, 'of'>
}

// Not in the list of IDEs, where pages of earlier releases fail on a name that they do not know.
const listApps = {
  id: 'listApps',
  method: 'get',
  path: '/apps',
  summary: 'List the apps of this site',
  description:
    'Your limits say which of them you may start. Users who may use SSH also get `ssh`, a session without an IDE.',
  responses: { 200: { description: 'All apps.', body: z.object({ items: z.array(appResponse) }) } },
} as const

const getIcon = {
  id: 'getAppIcon',
  method: 'get',
  path: '/apps/{name}/icon',
  summary: 'Get the icon of an app',
  params: { name: z.string() },
  errors: ['NOT_FOUND'],
  responses: { 200: PICTURE_RESPONSE },
} as const

export function appRoutes(api: Api, { apps, userLimits }: AppDeps): void {
  api.add('read', listApps, async ({ user }) => {
    const { ssh } = await userLimits.of(user)
    const offered = [...apps()].filter(([, table]) => ssh !== false || !isSshOnly(table))
    return { status: 200, body: { items: offered.map(([name, table]) => appJson(name, table)) } }
  })
  api.add('read', getIcon, ({ params }) => pictureAt(apps().get(params.name)?.icon))
}
