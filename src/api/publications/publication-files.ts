import { join } from 'node:path'
import { Readable } from 'node:stream'
import { nanoid } from 'nanoid'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { KnownPublications } from '../../publications/known-publications.ts'
import type { PublicationAccess } from '../../publications/publication-access.ts'
import type { Publication, Version } from '../../publications/publication.ts'
import type { VersionFiles } from '../../publications/version-files.ts'
import type { Api } from '../api.ts'
import { uploadResponse } from '../files/file-json.ts'
import type { FileServers } from '../files/file-servers.ts'
import { textList } from '../response-fields.ts'
import { absolutePath } from './publish-bodies.ts'

export interface PublicationFileDeps {
  readonly known: Pick<KnownPublications, 'read'>
  readonly access: Pick<PublicationAccess, 'require'>
  readonly files: Pick<VersionFiles, 'list' | 'read'>
  readonly fileServers: Pick<FileServers, 'request'>
  readonly homeOf: (user: string) => Promise<string>
}

/** Enough to find a free name for a folder. */
const MAX_NAMES = 100

const copyPublication = {
  id: 'copyPublication',
  method: 'post',
  path: '/publications/{id}/copy',
  summary: 'Copy the files of a publication into a new folder of yours',
  description:
    'Readers can copy a notebook that has its code. The owner can copy anything, and so can a user who may take it over.',
  fromSessions: true,
  params: { id: z.string() },
  body: z
    .strictObject({
      folder: absolutePath
        .optional()
        .describe('The folder in which the new one is created. Default: your home directory.'),
    })
    .optional(),
  errors: [
    'PUBLICATION_NOT_FOUND',
    'PUBLICATION_CLOSED',
    'FILE_CLOSED',
    'FILE_EXISTS',
    'FILE_NOT_FOUND',
    'FOLDER_NOT_FOUND',
    'DISK_FULL',
    'LAUNCHER_UNAVAILABLE',
  ],
  responses: {
    201: {
      description: 'The copy.',
      body: z.object({
        folder: z.string(),
        links: textList.describe('The links of an app, which are not copied.'),
      }),
    },
  },
} as const

/** `POST /publications/{id}/copy` */
export function publicationFileRoutes(api: Api, deps: PublicationFileDeps): void {
  const { files, fileServers } = deps
  api.add('files', copyPublication, async (request) => {
    const { user, params, body } = request
    const { id, name, user: owner, current } = await findCopyable(deps, params.id, user)
    const all = [...(await files.list(current.id)).values()]
    const folder = await createFolder(deps, user, body?.folder ?? (await deps.homeOf(user)), name)
    try {
      for (const { path, size, offset } of all.filter(({ target }) => target === undefined)) {
        const ask = { id: nanoid(), folder, name: path, size, offset: 0, replace: false }
        const content = Readable.from(files.read(current.id, offset, offset + size), {
          objectMode: false,
        })
        await fileServers.request(user, uploadResponse, { operation: 'upload', ask, body: content })
      }
    } catch (error) {
      const removal = { operation: 'remove', ask: { paths: [folder], forGood: true } }
      await fileServers.request(user, z.unknown(), removal).catch(() => undefined)
      throw error
    }
    request.record?.({ action: 'publication.copied', user: owner, details: { publication: id } })
    const links = all.filter(({ target }) => target !== undefined).map(({ path }) => path)
    return { status: 201, body: { folder, links } }
  })
}

async function findCopyable(
  { known, access }: PublicationFileDeps,
  id: string,
  user: string,
): Promise<Publication & { readonly current: Version }> {
  const found = await known.read(id)
  const hasAll = found !== undefined && [found.user, found.offeredTo].includes(user)
  const publication = hasAll ? found : await access.require(id, user)
  const { current } = publication
  if (current !== null && (hasAll || current.hasCode)) return { ...publication, current }
  throw new AtelierError(
    'BAD_REQUEST',
    'Only a notebook that was published with its code can be copied.',
  )
}

/** Creates a folder with this name, or with a number after it. */
async function createFolder(
  { fileServers }: PublicationFileDeps,
  user: string,
  parent: string,
  wanted: string,
): Promise<string> {
  for (let count = 1; ; count++) {
    const name = count === 1 ? wanted : `${wanted}-${count}`
    try {
      await fileServers.request(user, z.unknown(), {
        operation: 'create-folder',
        ask: { folder: parent, name },
      })
      return join(parent, name)
    } catch (error) {
      if (!(error instanceof AtelierError && error.code === 'FILE_EXISTS') || count === MAX_NAMES)
        throw error
    }
  }
}
