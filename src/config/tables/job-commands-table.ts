import { z } from 'zod'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS } from '../key-facts.ts'

const argument = z.string().regex(/^[^\0]*$/)

/** `[jobs.commands.NAME]`: named commands that users may run as jobs, in addition to their own files. */
export const jobCommandsTable = z
  .record(
    z.string().regex(/^[a-z][a-z0-9-]{0,30}$/),
    z.strictObject({
      // A clone, because the facts registered for a schema apply everywhere it is used.
      exe: absolutePath.clone().register(KEY_FACTS, {
        description:
          'The program that the command runs, with the account of the user who submits the job.',
        otherwise: 'none; every command needs one',
        example: '/opt/reports/bin/nightly',
        right: ABSOLUTE_PATH,
        reloadable: true,
      }),
      args: z
        .array(argument)
        .default([])
        .register(KEY_FACTS, {
          description: "The program's command-line arguments.",
          otherwise: 'none',
          example: ['--quiet'],
          right: 'a list of arguments, such as ["--quiet"]',
          reloadable: true,
        }),
      title: z.string().min(1).max(60).optional().register(KEY_FACTS, {
        description: 'The title that users see for this command.',
        otherwise: 'its name',
        example: 'Nightly report',
        reloadable: true,
      }),
      arguments: z.boolean().default(false).register(KEY_FACTS, {
        description: 'Whether users may add arguments after those in args.',
        reloadable: true,
      }),
    }),
  )
  .default({})
