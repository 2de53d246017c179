const REASONS: readonly (readonly [RegExp, string])[] = [
  [/^Resources$/, 'The job starts when enough processors, memory and GPUs are free.'],
  [/^Priority$/, 'The job waits behind jobs with a higher priority.'],
  [/^JobHeldUser$/, 'The job is on hold. To start it, run scontrol release.'],
  [/^JobHeldAdmin$/, 'An administrator has put the job on hold.'],
  [/^JobArrayTaskLimit/, 'The array already runs as many tasks as it may.'],
  [/^(JobHoldMaxRequeue|SpecialExit)/, 'Slurm has put the job on hold after it failed to start.'],
  [/^BeginTime$/, 'The job waits for its start time.'],
  [/^Dependency/, 'The job waits for another job.'],
  [/^(Licenses|.*License)/, 'The job waits for a licence.'],
  [/^Reservation(Deleted|Invalid)$/, 'The job never starts, because its reservation is gone.'],
  [/^Reservation/, 'The job waits for its reservation.'],
  [/^Partition(Down|Inactive)$/, 'The partition of the job does not start jobs at the moment.'],
  [/^Partition/, 'The job never starts, because it asks for more than its partition allows.'],
  [
    /^(ReqNodeNotAvail|NodeDown|Nodes.required|FrontEndDown|PowerNotAvail)/,
    'The nodes for the job are down or reserved.',
  ],
  [/^(BadConstraints|Constraints)$/, 'The job never starts, because no node has what it asks for.'],
  // Slurm also gives these two reasons for a moment, until it has read the accounting database.
  [/^InvalidAccount$/, 'The job waits, because Slurm does not know its account.'],
  [/^InvalidQOS$/, 'The job waits, because Slurm does not know its QOS.'],
  [
    /^(Prolog|Cleaning|BurstBuffer|SchedDefer|FedJobLock|PowerReserved)/,
    'Slurm is preparing the job.',
  ],
  [/^JobArrayTaskLimit$/, 'The job waits for other jobs of its array.'],
]

/** The reasons that do not pass by waiting. */
const OBSTACLES: readonly (readonly [RegExp, string])[] = [
  [/^PartitionTimeLimit$/, 'its time limit is longer than its partition allows'],
  [/^PartitionNodeLimit$/, 'its partition does not allow this number of nodes'],
  [/^MaxMemPerLimit$/, 'it asks for more memory than its partition allows'],
  [/^(AccountNotAllowed|Job's account not)/, 'its account may not use this partition'],
  [/^(QOSNotAllowed|Job's QOS not)/, 'its QOS may not use this partition'],
  [/^DependencyNeverSatisfied$/, 'the job that it depends on did not end as required'],
]

/** Slurm's words for what a limit counts, and ours. The first match counts, because most names also contain `Job`. */
const AMOUNTS: readonly (readonly [RegExp, string])[] = [
  [/Minutes|Mins|UsageThreshold/i, 'computing time'],
  [/Wall|Time/, 'running time'],
  [/Cpu/i, 'processors'],
  [/Mem/, 'memory'],
  [/GRES/, 'GPUs'],
  [/(Grp|Max|Min)Node/, 'nodes'],
  [/License/, 'licences'],
  [/Submit/, 'jobs'],
  [/Jobs|^(QOS|Association)JobLimit$/, 'running jobs'],
]

const LIMIT = /^(QOS|Assoc|Max\w+PerAccount|AccountingPolicy)\w*$/

/** Explains why a job waits. Unknown reasons appear in Slurm's own words. */
export function waitSentence(reason: string): string {
  if (reason === '') return ''
  const obstacle = findObstacle(reason)
  if (obstacle !== undefined) return `The job never starts, because ${obstacle}.`
  const [, sentence] = REASONS.find(([pattern]) => pattern.test(reason)) ?? []
  if (sentence !== undefined) return sentence
  if (!LIMIT.test(reason)) return `The job waits. Slurm gives the reason ${reason}.`
  const who = /Grp|PerAccount/.test(reason) ? 'Your group has' : 'You have'
  return `${who} reached the limit for ${amountOf(reason)} in Slurm. The job starts when other jobs have ended or the limit changes.`
}

/** Explains why a job has failed before it started. */
export function notStartedSentence(reason: string): string {
  const obstacle = findObstacle(reason)
  if (obstacle === undefined) return `Slurm could not start the job (${reason}).`
  return `Slurm cannot start the job, because ${obstacle}.`
}

/** Returns why a job with this reason of Slurm can never start, as a clause; undefined if it may start later. */
export function findObstacle(reason: string): string | undefined {
  const [, obstacle] = OBSTACLES.find(([pattern]) => pattern.test(reason)) ?? []
  // Slurm adds what the partition allows in brackets.
  if (obstacle !== undefined) return obstacle + (/ \(.*\)$/.exec(reason)?.[0] ?? '')
  if (!LIMIT.test(reason)) return undefined
  const what = amountOf(reason)
  if (reason.startsWith('QOSMin')) return `its QOS requires that it asks for more ${what}`
  if (!/PerJob|PerNode/.test(reason)) return undefined
  const source = reason.startsWith('QOS') ? 'its QOS' : 'its account'
  return `it asks for more ${what} than ${source} allows for one job`
}

function amountOf(reason: string): string {
  return AMOUNTS.find(([pattern]) => pattern.test(reason))?.[1] ?? 'resources'
}
