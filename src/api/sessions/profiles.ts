import { z } from 'zod'
import type { Profiles } from '../../placement/grants.ts'
import type { Api } from '../api.ts'
import { resourceOptions } from '../../placement/resource-options.ts'

export interface ProfileDeps {
  readonly profiles: Pick<Profiles, 'list'>
}

const profileResponse = z
  .object({
    name: z.string().describe('The identifier to use in requests.'),
    title: z.string().describe('The name shown to users.'),
    cpus: z.number().nullable().describe('Number of processors; null for unlimited.'),
    memoryBytes: z.number().nullable().describe('Null for unlimited.'),
    cluster: z.string().nullable().describe('The Launcher cluster that it runs in; null for any.'),
    options: resourceOptions.nullable().describe('What it chooses in that cluster.'),
  })
  .meta({
    id: 'Profile',
    description: 'The processors and memory that a session can use, within your limits.',
  })

/** `GET /profiles`: the resource profiles that the user can choose; the first is the default. */
export function profileRoutes(api: Api, { profiles }: ProfileDeps): void {
  api.add(
    'read',
    {
      id: 'listProfiles',
      method: 'get',
      path: '/profiles',
      summary: 'List the resource profiles for sessions; the first is the default',
      responses: {
        200: {
          description: 'The complete list.',
          body: z.object({ items: z.array(profileResponse) }),
        },
      },
    },
    async ({ user }) => ({ status: 200, body: { items: await profiles.list(user) } }),
  )
}
