import { z } from 'zod'
import { TEXT_BYTES } from '../../jobs/requests/submitted-text.ts'
import { MAX_READER_FILES } from '../../jobs/mail/reader-files.ts'
import { HTML_FORMS, JOB_KINDS, MAX_RETRIES } from '../../jobs/workbench-job.ts'
import { describedAs } from '../json-schemas.ts'
import { resourceOptions } from '../../placement/resource-options.ts'
import { lineOfText, stopFields } from '../request-fields.ts'
import { WEBHOOK_FORMATS } from '../../deliveries/webhooks/chat-message.ts'

const text = (most: number) =>
  z
    .string()
    .max(most)
    .regex(/^[^\0]*$/, 'must not contain NUL')

export const absolutePath = z
  .string()
  .max(4096)
  .regex(/^\/[^\0]*$/, 'must be an absolute path')
const choice = (what: string) => text(1000).min(1).nullable().default(null).describe(what)

const KIND =
  'Kind of the script. Default: detected from the extension (.R, .py, .sh, .bash, .sbatch, .slurm, .ipynb, .qmd, .Rmd).'

const script = absolutePath.describe('Path of the script to run.')
const command = text(200).min(1).describe('Name of an allowed command to run.')
const ofScript = {
  kernel: z
    .string()
    .regex(/^[\w.-]{1,200}$/, 'must be the name of a kernel, such as python3')
    .nullish()
    .describe('The kernel that runs a notebook. Default: the one that the notebook names.'),
  textBase64: z
    .base64()
    .max(Math.ceil(TEXT_BYTES / 3) * 4)
    .optional()
    .describe(
      'The content of the script, up to 512 KiB. Default: Atelier reads the file. A schedule takes no text.',
    ),
}

export const notifyFields = z.strictObject({
  mail: z.boolean().optional().describe('Whether the owner gets a mail when the job ends.'),
  documentTo: z
    .array(lineOfText(320))
    .max(50)
    .optional()
    .describe('The addresses that get the report or notebook if the job succeeds.'),
  files: z
    .array(lineOfText(1000).min(1))
    .max(MAX_READER_FILES)
    .optional()
    .describe(
      'Files that these readers also get, if the job has written them. A path may be relative to the working directory, and may have the patterns of a shell.',
    ),
  webhookFormat: z
    .enum(WEBHOOK_FORMATS)
    .optional()
    .describe(
      'What the webhook gets: the job as JSON, which is the default, or a message for a chat service.',
    ),
})

export const resultFields = {
  folder: absolutePath.describe('Where the job stores its result. Default: beside the document.'),
  html: z
    .enum(HTML_FORMS)
    .describe('Makes a notebook also produce HTML, which its readers get instead of the notebook.'),
  keep: z
    .int()
    .min(1)
    .max(1000)
    .describe(
      'The number of runs whose results a schedule keeps. Default: all. Other jobs remove nothing.',
    ),
}

const common = {
  name: lineOfText(100)
    .default('')
    .describe('A name of your choice. Default: the name of the script or command.'),
  args: z
    .array(text(32_768))
    .max(1000)
    .default([])
    .describe('Arguments of the script. For a report or notebook, parameters as NAME=VALUE.'),
  environment: z
    .record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]{0,254}$/), text(32_768))
    .default({})
    .describe('Environment variables. The API never returns their values.'),
  workingDirectory: absolutePath
    .nullable()
    .default(null)
    .describe('Default: the folder of the script, or your home directory.'),
  python: choice('The id of a Python from /versions; null for the default.'),
  r: choice('The id of an R from /versions; null for the default.'),
  cluster: choice('The Launcher cluster; null for the default one.'),
  options: resourceOptions.nullable().default(null),
  profile: choice('The name of a resource profile; null for the default.'),
  webhook: z
    .url({ protocol: /^https?$/ })
    .max(2000)
    .nullable()
    .default(null)
    .describe('The URL to notify when the job has ended; null for none.'),
  after: z
    .array(text(64).min(1))
    .max(100)
    .optional()
    .describe(
      'The ids of your jobs and sweeps that must succeed before it starts. A schedule has none.',
    ),
  retries: z
    .int()
    .min(0)
    .max(MAX_RETRIES)
    .optional()
    .describe('How often it is repeated after a failure, each time as a new job. Default: 0.'),
  notify: notifyFields.optional().describe('What the job sends at its end.'),
  results: z
    .strictObject({
      folder: resultFields.folder.nullish(),
      html: z
        .enum([...HTML_FORMS, 'none'])
        .nullish()
        .describe(
          'Makes a notebook also produce HTML, which its readers get. With none, they get the notebook with its code. Default: without-code if it has readers, else none.',
        ),
      keep: resultFields.keep.nullish(),
    })
    .optional()
    .describe('What a notebook or report does with its result. Null stands for the default.'),
}

/**
 * The request for a new job. Its document has two types, so that generated clients require either a
 * script or a command.
 */
export const jobBody = describedAs(
  z.strictObject({
    script: script.nullable().default(null),
    command: command.nullable().default(null),
    kind: z.enum(JOB_KINDS).optional().describe(KIND),
    ...ofScript,
    ...common,
  }),
  z
    .xor([
      z
        .strictObject({
          script,
          kind: z.enum(JOB_KINDS).exclude(['command']).optional().describe(KIND),
          ...ofScript,
          ...common,
        })
        .meta({ id: 'SubmitScript', description: 'A script to run.' }),
      z
        .strictObject({ command, ...common })
        .meta({ id: 'SubmitCommand', description: 'An allowed command to run.' }),
    ])
    .meta({ id: 'SubmitJob', description: 'A job to run: either a script or a command.' }),
)

export const runAgainBody = z
  .strictObject({
    options: z
      .strictObject(
        resourceOptions.pick({ cpus: true, memoryMib: true, timeLimitSeconds: true }).shape,
      )
      .optional()
      .describe('Replaces these resources. Processors or memory also replace a profile.'),
  })
  .meta({ id: 'RunAgain', description: 'What a repetition changes.' })

export const stopBody = z
  .strictObject(stopFields)
  .meta({ id: 'StopJob', description: 'How to stop a job.' })
