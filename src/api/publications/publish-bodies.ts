import { z } from 'zod'
import { FRAMEWORKS } from '../../ides/apps/published/published-run.ts'
import { resourceOptions } from '../../placement/resource-options.ts'
import { MAX_READERS } from '../../publications/audience.ts'
import { PUBLICATION_NAME } from '../../publications/names.ts'
import { lineOfText } from '../request-fields.ts'

export const publicationName = z
  .string()
  .max(50)
  .regex(
    PUBLICATION_NAME,
    'use up to 50 small letters, digits and single hyphens, as in sales-2027',
  )

export const readerList = z
  .array(lineOfText(260).min(1))
  .max(MAX_READERS)
  .describe(
    'Users, groups such as `@finance`, teams such as `team:survey`, or `*` for everybody who is signed in.',
  )

export const absolutePath = z
  .string()
  .max(4096)
  .regex(/^\/[^\p{Cc}\p{Cs}]*$/u, 'must be an absolute path')

/** What every way to publish takes. */
export const targetFields = {
  name: publicationName
    .optional()
    .describe(
      'Your publication with this name gets a new version, or is created. Default: the one that has this source, else a new one named after it.',
    ),
  readers: readerList
    .optional()
    .describe(`${readerList.description} Default: as before, else only you.`),
}

export const showsCode = z
  .boolean()
  .optional()
  .describe('Whether readers of a notebook get its code. Default: as before, else false.')

const choice = (what: string) =>
  z.string().min(1).max(1000).nullable().optional().describe(`${what} Default: as before.`)

export const pathBody = z
  .strictObject({
    path: absolutePath.describe('The file or folder.'),
    ...targetFields,
    showsCode,
    framework: z
      .enum(FRAMEWORKS)
      .nullable()
      .optional()
      .describe(
        'Makes the path an app of this framework. With null, its content decides. Default: as before.',
      ),
    command: z
      .string()
      .min(1)
      .max(8192)
      .regex(/^[^\0]*$/, 'must not contain NUL')
      .optional()
      .describe(
        'Makes the folder an app that bash starts with this command. It listens on 127.0.0.1 and $PORT.',
      ),
    live: z
      .array(lineOfText(4096).min(1))
      .max(100)
      .optional()
      .describe(
        'Files and folders that an app uses in the project instead of a copy: absolute, or relative to its folder. Default: as before.',
      ),
    secrets: z
      .array(z.string().regex(/^[A-Za-z_]\w{0,99}$/, 'must be the name of a secret'))
      .max(100)
      .optional()
      .describe('The only secrets that an app gets. Default: as before.'),
    python: choice("The id of a Python from /versions; null for that of the app's folder."),
    r: choice("The id of an R from /versions; null for that of the app's folder."),
    profile: choice('The resource profile of an app.'),
    cluster: choice('The Launcher cluster of an app.'),
    options: resourceOptions.nullable().optional(),
    session: z
      .string()
      .max(64)
      .optional()
      .describe(
        'Your session whose image, Python and R a new app takes, if it was opened at or above the folder of the app.',
      ),
  })
  .meta({ id: 'PublishPath', description: 'A file or folder to publish.' })

export type PathRequest = z.output<typeof pathBody>
