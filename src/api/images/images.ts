import { z } from 'zod'
import type { ScheduleChoices } from '../../jobs/schedules/image-schedules.ts'
import type { SiteImage, SiteImages } from '../../images/site-images.ts'
import {
  imageName,
  imageSource,
  imageStatus,
} from '../../launcher/service/images/image-protocol.ts'
import type { Api } from '../api.ts'
import { time } from '../response-fields.ts'

const imageResponse = z
  .object({
    name: z.string().describe('What users give as `options.image`.'),
    source: z.string(),
    digest: z.string().describe('The version that new sessions and jobs get on all nodes.'),
    updatedAt: time,
    nodes: z
      .array(
        z.object({
          name: z.string(),
          state: z
            .enum([...imageStatus.shape.state.options, 'unknown'])
            .describe(
              'After a failure, the node tries again, unless the image itself is unfit. It is unknown until the node reports.',
            ),
          problem: imageStatus.shape.problem,
        }),
      )
      .describe('Whether each online node has this version.'),
  })
  .meta({ id: 'Image', description: 'A container image on the servers of the nodes.' })

const listedImage = imageResponse.extend({
  schedules: z
    .array(z.object({ id: z.string(), name: z.string(), user: z.string() }))
    .describe(
      'The schedules whose runs use it, also through a profile. They fail after its removal.',
    ),
})

const params = { name: z.string() }
const source = imageSource.describe(
  'Such as docker://docker.io/rocker/tidyverse:4.6, or oci-archive: with the path of a file that all nodes have.',
)

const listImages = {
  id: 'listImages',
  administrators: true,
  method: 'get',
  path: '/images',
  summary: 'List the images, and which nodes have them',
  responses: {
    200: { description: 'The images.', body: z.object({ items: z.array(listedImage) }) },
  },
} as const

const addImage = {
  id: 'addImage',
  administrators: true,
  method: 'post',
  path: '/images',
  summary: 'Add an image',
  body: z.strictObject({ name: imageName, source }),
  errors: ['IMAGE_EXISTS', 'IMAGE_UNUSABLE', 'LAUNCHER_UNAVAILABLE'],
  responses: { 201: { description: 'The image, which the nodes now fetch.', body: imageResponse } },
} as const

const updateImage = {
  id: 'updateImage',
  administrators: true,
  method: 'post',
  path: '/images/{name}/update',
  summary: 'Give an image the current version of its source, or another source',
  params,
  body: z.strictObject({ source: source.optional() }).optional(),
  errors: ['IMAGE_NOT_FOUND', 'IMAGE_UNUSABLE', 'LAUNCHER_UNAVAILABLE'],
  responses: {
    200: { description: 'The image. Running work keeps its version.', body: imageResponse },
  },
} as const

const removeImage = {
  id: 'removeImage',
  administrators: true,
  method: 'delete',
  path: '/images/{name}',
  summary: 'Remove an image',
  params,
  errors: ['IMAGE_NOT_FOUND'],
  responses: { 204: { description: 'Running work keeps the image, and waiting work fails.' } },
} as const

interface ImageRoutesDeps {
  readonly images: Pick<SiteImages, 'list' | 'add' | 'update' | 'remove'>
  /** Reads the schedules, and returns a function that finds those of an image. */
  readonly readSchedules: () => Promise<(image: string) => readonly ScheduleChoices[]>
}

export function imageRoutes(api: Api, { images, readSchedules }: ImageRoutesDeps): void {
  api.add('admin', listImages, async () => {
    const [all, schedulesOf] = await Promise.all([images.list(), readSchedules()])
    const items = all.map((image) => ({
      ...imageJson(image),
      schedules: schedulesOf(image.name).map(({ id, name, user }) => ({ id, name, user })),
    }))
    return { status: 200, body: { items } }
  })

  api.add('admin', addImage, async ({ body }) => ({
    status: 201,
    body: imageJson(await images.add(body.name, body.source)),
  }))

  api.add('admin', updateImage, async ({ params: { name }, body }) => ({
    status: 200,
    body: imageJson(await images.update(name, body?.source)),
  }))

  api.add('admin', removeImage, async ({ params: { name } }) => {
    await images.remove(name)
    return { status: 204 }
  })
}

function imageJson({ requestedAt, nodes, ...image }: SiteImage): z.input<typeof imageResponse> {
  return {
    ...image,
    updatedAt: requestedAt,
    nodes: nodes.map(({ node, status }) => ({
      name: node,
      state: status?.state ?? 'unknown',
      problem: status?.problem ?? null,
    })),
  }
}
