import { z } from 'zod'
import { ApiCalls } from './api-calls.ts'

// A loose object, so that --json prints all fields of the API.
const imageBody = z.looseObject({
  name: z.string(),
  source: z.string(),
  digest: z.string(),
  updatedAt: z.string(),
  nodes: z.array(
    z.looseObject({ name: z.string(), state: z.string(), problem: z.string().nullable() }),
  ),
  /** Only the list has them. */
  schedules: z.array(z.object({ id: z.string(), name: z.string(), user: z.string() })).optional(),
})

export type ClusterImage = z.infer<typeof imageBody>

export class ClusterImages extends ApiCalls {
  async list(): Promise<readonly ClusterImage[]> {
    const response = await this.client.request('GET', '/api/v1/images')
    return z.object({ items: z.array(imageBody) }).parse(response).items
  }

  async add(name: string, source: string): Promise<ClusterImage> {
    return imageBody.parse(await this.client.request('POST', '/api/v1/images', { name, source }))
  }

  async update(name: string, source: string | undefined): Promise<ClusterImage> {
    return imageBody.parse(await this.client.request('POST', `${pathOf(name)}/update`, { source }))
  }

  async remove(name: string): Promise<void> {
    await this.client.request('DELETE', pathOf(name))
  }
}

function pathOf(name: string): string {
  return `/api/v1/images/${encodeURIComponent(name)}`
}
