import { z } from 'zod'
import { IDE_NAMES } from '../ide-names.ts'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS } from '../key-facts.ts'

const languagePlaces = (language: string, example: string) =>
  z
    .strictObject({
      paths: z
        .array(z.string().regex(/^(~\/|\/)/))
        .default([])
        .register(KEY_FACTS, {
          description: `More places to search for ${language} versions: paths or patterns of programs and environments.`,
          otherwise: 'only the standard places',
          example: [example],
          right: 'a list of paths that begin with / or ~/',
        }),
      modules: z
        .array(z.string().min(1))
        .default([])
        .register(KEY_FACTS, {
          description: `Environment modules that provide ${language}.`,
          otherwise: 'none',
          example: [`${language.toLowerCase()}/latest`],
          right: 'a list of module names',
        }),
    })
    .prefault({})

/** `[ides]`: which IDEs are available. */
export const idesTable = z
  .strictObject({
    directory: absolutePath.optional().register(KEY_FACTS, {
      description: 'Where IDEs are installed.',
      otherwise: 'the folder ides in data.directory',
      example: '/opt/atelier/ides',
      right: ABSOLUTE_PATH,
    }),
    install: z.boolean().default(true).register(KEY_FACTS, {
      description: 'Whether atelier start installs the IDEs that are missing.',
    }),
    in_images: z
      .array(z.enum(IDE_NAMES))
      .default([])
      .register(KEY_FACTS, {
        description:
          'The IDEs that the container images of sessions contain. Users can start them although they are not installed on the nodes.',
        otherwise: 'none',
        example: ['jupyterlab', 'vscode'],
      }),
    rserver: absolutePath.optional().register(KEY_FACTS, {
      description:
        'The program of RStudio Server 2024.12 or newer. Sessions then use only this server, and "atelier start" does not install RStudio.',
      otherwise:
        "rserver on the system's PATH or in /usr/lib/rstudio-server/bin, else the RStudio that Atelier installs",
      example: '/opt/rstudio-server/bin/rserver',
      right: ABSOLUTE_PATH,
    }),
  })
  .prefault({})

/** `[python]`: where to find Python versions. */
export const pythonTable = languagePlaces('Python', '~/venvs/*')

/** `[r]`: where to find R versions. */
export const rTable = languagePlaces('R', '/opt/R/*')
