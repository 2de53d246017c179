import {
  AGENT_TAG,
  HELPER_TAG,
  INSTALLATION,
  type Run,
  type JobSpec,
  NODE_PROGRAM,
} from '../../launcher/service/job.ts'

/** Calls of the file system that wait for a slow disk must not delay others. */
export const FILE_SERVER_ENVIRONMENT = { UV_THREADPOOL_SIZE: '16' } as const

/** A short run fits before a reservation. The next request starts a new helper. */
const TIME_LIMIT_SECONDS = 1800

const NUMBER_TAG = 'helper-number:'
const HOUR_MS = 3_600_000
const NUMBERS_PER_HOUR = 1000

/** One of the helpers that a user has had. Each has a higher number than the one before. */
export interface HelperRun {
  readonly run: Run
  readonly number: number
}

/** Returns the tag of all helpers of the cluster of nodes with this fingerprint. */
export function helpersTag(fingerprint: string): string {
  return `atelier-helper:${fingerprint}`
}

/** Returns the helper with the highest number among the runs of a user. */
export function newestHelper(runs: readonly Run[]): HelperRun | undefined {
  const helpers = runs.map((run) => {
    const tag = run.tags.find((each) => each.startsWith(NUMBER_TAG)) ?? ''
    return { run, number: Number(tag.slice(NUMBER_TAG.length)) }
  })
  return helpers.toSorted((a, b) => b.number - a.number)[0]
}

/**
 * Returns the number of the next helper. Nodes that ask at the same time get the same number, and so submit the same run.
 * The hour keeps numbers, and with them keys, from repeating after the cluster has forgotten the last helper.
 */
export function nextNumber(last: number | undefined, now: number): number {
  return Math.max((last ?? 0) + 1, Math.floor(now / HOUR_MS) * NUMBERS_PER_HOUR)
}

/** Returns the run of a helper: the file server behind a session agent with this key. */
export function helperSpec(helper: {
  readonly user: string
  readonly cluster: string
  readonly tags: readonly string[]
  readonly number: number
  readonly key: Buffer
  /** The cluster's own range of ports for agents. */
  readonly agentPorts: string | undefined
  readonly hasTimeLimit: boolean
}): JobSpec {
  const { user, cluster, tags, number, key, agentPorts } = helper
  const programs = `${INSTALLATION}/dist/src`
  return {
    user,
    cluster,
    name: 'helper',
    exe: NODE_PROGRAM,
    args: [`${programs}/agent.js`, '--', NODE_PROGRAM, `${programs}/files.js`],
    environment: {
      ...FILE_SERVER_ENVIRONMENT,
      ATELIER_AGENT_KEY: key.toString('hex'),
      ...(agentPorts !== undefined && { ATELIER_AGENT_PORTS: agentPorts }),
    },
    workingDirectory: '/',
    tags: [...tags, `${NUMBER_TAG}${number}`, AGENT_TAG, HELPER_TAG],
    ...(helper.hasTimeLimit && {
      config: [{ name: 'timeLimitSeconds', value: String(TIME_LIMIT_SECONDS) }],
    }),
    resourceLimits: [
      { type: 'cpuCount', value: '1' },
      { type: 'memory', value: '512' },
    ],
  }
}
