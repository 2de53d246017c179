import { userInfo } from 'node:os'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { z } from 'zod'
import { createLog, LOG_LEVELS } from '../../../../log.ts'
import { type CreateSystem, serveBatchSystem } from './plugin.ts'

const amount = z.coerce.number().min(0)
/** A boolean as Posit's Launcher and SDKs write it. */
const yes = z.union([z.boolean(), z.stringbool()]).default(false)

/** The flags of Posit's Launcher and of Atelier's own plugins. Others are ignored, because each Launcher has more. */
const flags = z.object({
  'scratch-path': z.string().min(1),
  'plugin-name': z.string().default('batch'),
  'config-file': z.string().optional(),
  'server-user': z.string().optional(),
  'job-expiry-hours': amount.default(24),
  'plugin-metrics-interval-seconds': amount.default(60),
  'max-message-size': amount.optional(),
  'log-level': z.string().default('info'),
  'enable-debug-logging': yes,
  unprivileged: yes,
  user: z.string().optional(),
  'minimum-uid': amount.default(1000),
  umask: z
    .string()
    .regex(/^[0-7]{3,4}$/)
    .optional(),
})

/** Parses the flags of a plugin. Throws an Error that names each invalid one. */
function parseFlags(args: readonly string[]): z.infer<typeof flags> {
  const texts = Object.entries(flags.shape).filter(([, schema]) => schema !== yes)
  const options = Object.fromEntries(texts.map(([name]) => [name, { type: 'string' as const }]))
  const parsed = flags.safeParse(parseArgs({ args: [...args], options, strict: false }).values)
  if (parsed.success) return parsed.data
  const problems = parsed.error.issues.map(({ path, message }) => `--${path.join('')}: ${message}`)
  throw new Error(`The plugin has missing or invalid flags. ${problems.join('. ')}.`)
}

export async function runBatchProcess(
  create: CreateSystem,
  args: readonly string[] = process.argv.slice(2),
): Promise<void> {
  const given = parseFlags(args)
  // Posit's names are in upper case, and two of them differ.
  const name = given['log-level'].toLowerCase().replace('warning', 'warn').replace('off', 'silent')
  const level = LOG_LEVELS.find((each) => each === name) ?? 'info'
  const pluginName = given['plugin-name']
  const options = {
    stdin: requests(),
    stdout: process.stdout,
    log: createLog(given['enable-debug-logging'] ? 'debug' : level, `plugin ${pluginName}`),
    scratchPath: given['scratch-path'],
    pluginName,
    user: given.user ?? (given.unprivileged ? userInfo().username : undefined),
    minimumUid: given['minimum-uid'],
    serverUser: given['server-user'],
    umask: given.umask,
    jobExpiryHours: given['job-expiry-hours'],
    configFile: given['config-file'],
    metricsIntervalSeconds: given['plugin-metrics-interval-seconds'],
    maxMessageBytes: given['max-message-size'],
  }
  await serveBatchSystem(options, create)
}

/** Yields standard input. SIGTERM and SIGINT end it, so that submissions in progress still complete. */
async function* requests(): AsyncGenerator<Buffer> {
  let isStopped = false
  const stop = () => {
    isStopped = true
    process.stdin.destroy()
  }
  process.once('SIGTERM', stop).once('SIGINT', stop)
  try {
    yield* process.stdin
  } catch (error) {
    if (!isStopped) throw error
  }
}
