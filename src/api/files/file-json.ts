import { z } from 'zod'
import { PATH_PATTERN } from '../../files/path-text.ts'
import { textOrNull, time } from '../response-fields.ts'

export const filePath = z
  .string()
  .max(8192)
  .regex(PATH_PATTERN, 'must be an absolute path, or a path from the API')

export const fileName = z.string().min(1).max(4096)

export const replaceQuery = z
  .enum(['true', 'false', 'bin'])
  .default('false')
  .describe(
    'Whether to replace a file: `bin` puts the old file into the bin, and `true` overwrites it.',
  )
  .transform((replace) => (replace === 'bin' ? replace : replace === 'true'))

const path = z
  .string()
  .describe('Absolute. A path that is not UTF-8 is `base64:` and its bytes in Base64url.')
const name = z.string().describe('For people: bytes that are not UTF-8 are replaced.')
const kind = z
  .enum(['directory', 'file', 'other'])
  .describe("Type of the entry, or of a link's target. `other` cannot be opened.")
const size = z.number().describe('In bytes.')

export const folderResponse = z
  .object({
    path: path.describe('Path of the folder. See the path of an entry.'),
    parent: textOrNull.describe('The parent folder; null for the top folder.'),
    trail: z
      .array(z.object({ name, path }))
      .describe('The folders from the top folder to this one.'),
    writable: z.boolean().describe('True if you can create files in the folder.'),
    disk: z
      .object({ used: size, free: size })
      .optional()
      .describe('Only if the folder is on another disk than your home directory.'),
    isOpenHome: z
      .boolean()
      .optional()
      .describe('True if the folder is your home directory, and other users can enter it.'),
    total: z.int().describe('The number of matching entries.'),
    more: z.boolean().describe('True if entries follow after this page.'),
    entries: z.array(
      z.object({
        name,
        path,
        kind,
        size,
        modifiedAt: time,
        link: z.boolean().describe('True for a symbolic link.'),
      }),
    ),
  })
  .meta({
    id: 'Folder',
    description: 'A folder as your account sees it: directories first, then by name.',
  })

/** A new or renamed file or folder in the API. */
export const namedPathResponse = z.object({ name, path }).meta({
  id: 'FilePlace',
  description: 'The name and path of a file or folder.',
})

export const movedResponse = z
  .object({
    items: z.array(
      z.object({
        path: z.string().describe('The path in the request.'),
        newPath: textOrNull.describe(
          'Where it or its copy is now; null if it is gone or has not moved.',
        ),
        problem: textOrNull.describe('Why it has not moved; null if it has.'),
        code: textOrNull.describe(
          'The error code of the problem. After BIN_MISSING and DISK_FULL, `forGood` can delete the file.',
        ),
        note: z
          .string()
          .optional()
          .describe(
            'After a move: which entries keep their permissions, or where the original is.',
          ),
      }),
    ),
  })
  .meta({ id: 'MovedFiles', description: 'The result for each path, in the same order.' })

export const binResponse = z.object({
  items: z.array(
    z
      .object({
        name,
        path,
        kind,
        size,
        from: z.string().describe('The path that it had.'),
        removedAt: time,
      })
      .meta({ id: 'BinEntry', description: 'A removed file or folder.' }),
  ),
  total: z.int().optional().describe('The number of entries on all pages.'),
})

export const uploadResponse = z
  .object({
    offset: z.int().describe('How many bytes the server has. The next part starts there.'),
    path: textOrNull.describe('The path of the complete file; null until then.'),
  })
  .meta({ id: 'Upload', description: 'The state of an upload.' })

/** The errors of operations on one file or folder. */
export const ENTRY_ERRORS = [
  'FILE_NOT_FOUND',
  'FILE_CLOSED',
  'FILE_EXISTS',
  'FOLDER_NOT_FOUND',
  'DISK_FULL',
  'LAUNCHER_UNAVAILABLE',
] as const
