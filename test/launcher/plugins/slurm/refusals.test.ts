import t from 'tap'
import { toOutcome } from '../../../../src/launcher/plugins/slurm/commands.ts'
import { applyVerdicts } from '../../../../src/launcher/plugins/slurm/verdicts.ts'
import { waitSentence } from '../../../../src/launcher/plugins/slurm/wait-reasons.ts'

/** The outcome of sbatch with these errors, of which the last is Slurm's own. */
function refusal(...errors: readonly string[]) {
  const lines = errors.with(-1, `Batch job submission failed: ${errors.at(-1)}`)
  const stderr = lines.map((line) => `sbatch: error: ${line}`).join('\n')
  return toOutcome({ exitCode: 1, timedOut: false, stdout: '', stderr })
}

t.test("a refusal has the site's own words, whatever they are", async (t) => {
  for (const message of [
    'Your project has no hours left. Apply at the help desk.',
    'The account telecommunications has expired.',
    'Your grant has timed out.',
    'Cannot ask the billing server: Connection refused',
    'Billing server: Socket timed out on send/recv operation',
  ]) {
    t.strictSame(refusal(message, 'Unspecified error'), { kind: 'refused', message })
  }
  t.match(refusal('Unspecified error'), { message: 'Unspecified error' })
  t.match(refusal('Give a time limit', 'Access/permission denied'), {
    message: 'Give a time limit. Access/permission denied',
  })
  t.match(refusal('QOSMaxWallDurationPerJobLimit', 'Job violates accounting/QOS policy'), {
    message: /^it asks for more running time than its QOS allows for one job\. Job violates/,
  })
})

t.test('a request that was sent but not answered may have been carried out', async (t) => {
  t.equal(refusal('Unable to contact slurm controller (receive failure)').kind, 'unknown')
  t.equal(refusal('Zero Bytes were transmitted or received').kind, 'unknown')
})

t.test('a limit for one job is explained by what it counts', async (t) => {
  const amounts = {
    QOSMaxWallDurationPerJobLimit: 'running time than its QOS',
    AssocMaxWallDurationPerJobLimit: 'running time than its account',
    QOSMaxCpuPerJobLimit: 'processors',
    AssocMaxNodePerJobLimit: 'nodes',
    QOSMaxCpuMinutesPerJobLimit: 'computing time',
    QOSMaxLicensePerJob: 'licences',
    QOSMaxBillingPerNode: 'resources',
  }
  for (const [reason, amount] of Object.entries(amounts)) {
    t.match(waitSentence(reason), `never starts, because it asks for more ${amount} `, reason)
  }
})

t.test('only a new job that can never start in its one partition is cancelled', async (t) => {
  const now = 10_000_000
  const job = (slurmId: string, more: object = {}) => ({
    slurmId,
    state: 'PENDING',
    reason: 'PartitionTimeLimit',
    queue: 'short',
    hasStarted: false,
    submittedAt: now - 1000,
    endsAt: now,
    ...more,
  })
  const jobs = [
    job('1'),
    job('2', { reason: 'QOSMaxJobsPerUserLimit' }),
    job('3', { queue: 'short,long' }),
    job('4', { submittedAt: 0 }),
    job('5', { state: 'CANCELLED' }),
    job('6', { state: 'CANCELLED', submittedAt: 0 }),
  ]
  const commands: string[] = []
  const run = async (command: string, args: readonly string[]) => {
    commands.push([command, ...args].join(' '))
    return { kind: 'done', stdout: '', stderr: '' } as const
  }
  const judged = await applyVerdicts(jobs, { run }, now)
  t.strictSame(commands, ['scancel --state=PENDING 1'])
  t.strictSame(
    judged.slice(4).map(({ state }) => state),
    ['FAILED', 'CANCELLED'],
  )
})
