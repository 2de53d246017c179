import { z } from 'zod'
import { IDE_NAME, isBuiltIn } from '../ide-names.ts'
import { absolutePath, CLUSTER_NAME, KEY_FACTS, type KeyFacts } from '../key-facts.ts'
import { A_PICTURE, picturePath } from './site-table.ts'

/** The icons that pages have for apps. */
export const APP_ICONS = [
  'window',
  'desktop',
  'terminal',
  'notebook',
  'chart',
  'map',
  'math',
] as const

const line = (most: number) =>
  z
    .string()
    .min(1)
    .max(most)
    .regex(/^[^\p{Cc}]*$/u)

const common = {
  name: z.string().regex(/^[a-z][a-z0-9_]{0,30}$/),
  label: line(60).optional(),
  description: line(200).optional(),
  required: z.boolean().optional(),
}

/** A value that users enter when they start an app. */
export const appField = z.union([
  z
    .strictObject({
      ...common,
      type: z.literal('choice'),
      choices: z.array(line(200)).min(1).max(100),
      default: z.string().optional(),
    })
    .refine((field) => field.default === undefined || field.choices.includes(field.default)),
  z.strictObject({
    ...common,
    type: z.literal('number'),
    min: z.number().optional(),
    max: z.number().optional(),
    default: z.number().optional(),
  }),
  z.strictObject({ ...common, type: z.literal('text'), default: line(1000).optional() }),
  z.strictObject({ ...common, type: z.enum(['file', 'folder']), default: absolutePath.optional() }),
])

/** Registers a key of an app. Each applies to the sessions that start after a reload. */
function key<S extends z.ZodType>(schema: S, facts: KeyFacts): S {
  KEY_FACTS.add(schema, { ...facts, reloadable: true })
  return schema
}

const least = (what: string, example: number, amount: z.ZodNumber) =>
  key(amount.positive().optional(), {
    description: `The smallest ${what} with which the app starts.`,
    right: amount.format === 'safeint' ? 'a whole number above 0' : 'a number above 0',
    otherwise: 'any',
    example,
  })

const app = z.strictObject({
  command: key(
    z
      .string()
      .min(1)
      .max(8192)
      .regex(/^[^\0]*$/),
    {
      description:
        'The script for bash that runs the app in the foreground. A web app listens on $ATELIER_SOCKET, or on 127.0.0.1 and $ATELIER_PORT. Other users can read the script in the process list.',
      otherwise: 'none; every app needs one',
      example: 'exec notes-server --host 127.0.0.1 --port $ATELIER_PORT',
      right: 'a script of up to 8192 characters',
    },
  ),
  title: key(line(60).optional(), {
    description: 'The title that users see.',
    otherwise: 'its name',
    example: 'Notes',
    right: 'a line of up to 60 characters',
  }),
  description: key(line(200).optional(), {
    description: 'The sentence below the title.',
    otherwise: 'none',
    example: 'Write and search lab notes.',
    right: 'a line of up to 200 characters',
  }),
  icon: key(z.union([z.enum(APP_ICONS), picturePath]).optional(), {
    description: 'The icon beside the title.',
    otherwise: 'a window, or a screen for a desktop',
    example: 'notebook',
    right: `one of ${APP_ICONS.join(', ')}, or ${A_PICTURE}`,
  }),
  kind: key(z.enum(['web', 'desktop']).default('web'), {
    description:
      'web: the command is a web server. desktop: the command is a program with windows, or a whole desktop.',
  }),
  fill_window: key(z.boolean().default(false), {
    description: "Whether the one program of a desktop fills the browser's window.",
  }),
  keep_path: key(z.boolean().default(false), {
    description:
      'Whether requests reach the app with the path of the session, $ATELIER_BASE_PATH. Otherwise Atelier removes it.',
  }),
  secret_header: key(
    z
      .string()
      .regex(/^[\w-]+(?:: [\w-]+)?$/)
      .optional(),
    {
      description:
        'The header in which each request has the secret from $ATELIER_SECRET_FILE. A word after a colon comes before the secret.',
      otherwise: 'none',
      example: 'Authorization: Bearer',
      right: 'the name of a header, such as "X-Token" or "Authorization: Bearer"',
    },
  ),
  ready_path: key(
    z
      .string()
      .regex(/^\/[\x21-\x7e]*$/)
      .optional(),
    {
      description:
        'The path in the app that answers with a status below 400 once the app is ready.',
      otherwise: 'any answer means that the app is ready',
      example: '/health',
      right: 'a path that begins with /, without the path of the session',
    },
  ),
  variables: key(
    z
      .array(
        z
          .string()
          .max(4096)
          .regex(/^(?!ATELIER_)[A-Za-z_]\w*=[^\0]*$/),
      )
      .default([]),
    {
      description: 'Environment variables of the app. Their values are taken as they are.',
      otherwise: 'none',
      example: ['NOTES_THEME=dark'],
      right: 'a list such as ["NAME=value"], without names that begin with ATELIER_',
    },
  ),
  modules: key(z.array(line(200)).default([]), {
    description: 'The environment modules that are loaded before the command.',
    otherwise: 'none',
    example: ['notes/2.1'],
    right: 'a list of module names',
  }),
  image: key(line(500).optional(), {
    description: 'The container image in which the app runs on Slurm or Kubernetes.',
    otherwise: 'the choice of the user',
    example: 'registry.example.org/notes:2.1',
    right: 'an image that the Launcher cluster allows',
  }),
  clusters: key(z.array(z.string().regex(CLUSTER_NAME)).min(1).optional(), {
    description: 'The Launcher clusters that can run the app.',
    otherwise: 'all',
    example: ['Slurm'],
    right: 'a list of names of Launcher clusters',
  }),
  least_cpus: least('number of processors', 2, z.number()),
  least_memory_mib: least('memory in MiB', 4096, z.int()),
  least_gpus: least('number of GPUs', 1, z.int()),
  fields: key(
    z
      .array(appField)
      .max(10)
      .refine((fields) => new Set(fields.map(({ name }) => name)).size === fields.length)
      .default([]),
    {
      description:
        'What users enter before the start. The command gets the field "size" as $ATELIER_FIELD_SIZE.',
      right:
        'a list of up to 10 tables such as { name = "size", type = "number" }, with different names in lower case. Types are choice, text, number, file and folder. Further keys are label, description, required and default, choices for a choice, and min and max for a number',
    },
  ),
})

/** `[apps.NAME]`: programs of the site that users start as sessions. */
export const appsTable = z
  .record(
    z
      .string()
      .regex(IDE_NAME)
      .refine((name) => !isBuiltIn(name)),
    app,
  )
  .default({})

export type AppTable = z.output<typeof app>

export type AppField = z.output<typeof appField>
