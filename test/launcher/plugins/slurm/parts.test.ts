import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { parseChoices } from '../../../../src/launcher/plugins/slurm/choices.ts'
import { toOutcome } from '../../../../src/launcher/plugins/slurm/commands.ts'
import { formatComment, markIn } from '../../../../src/launcher/plugins/slurm/comment.ts'
import { newJobId, parseUid } from '../../../../src/launcher/plugins/kit/batch/job-id.ts'
import { pollInterval } from '../../../../src/launcher/plugins/kit/batch/plugin.ts'
import { changeOf } from '../../../../src/launcher/plugins/kit/batch/updates.ts'
import {
  batchScript,
  quoteForBatch,
} from '../../../../src/launcher/plugins/kit/start/batch-script.ts'
import { slurmScriptOptions } from '../../../../src/launcher/plugins/slurm/job-script.ts'
import { jobState } from '../../../../src/launcher/plugins/slurm/job-state.ts'
import {
  parseAccounting,
  parseQueue,
  type SeenJob,
} from '../../../../src/launcher/plugins/slurm/listing.ts'
import {
  parseAssociations,
  parseDuration,
  parseDefaults,
  parsePartitions,
} from '../../../../src/launcher/plugins/slurm/offers.ts'
import { listedJob } from '../../../../src/launcher/plugins/slurm/system.ts'
import { readSlurmConfig } from '../../../../src/launcher/plugins/slurm/plugin-config.ts'
import {
  type SubmittedJob,
  submittedJob,
} from '../../../../src/launcher/service/plugin-requests.ts'
import { fc } from '../../../fixtures/properties.ts'
import { strictly } from '../../../fixtures/strictly.ts'
import { SITE } from './fixtures/slurm-jobs.ts'
import { fittingTimeSentence } from '../../../../src/launcher/plugins/slurm/reservations.ts'

const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom("'", '"', '\\', '\r', '\n', '$', '`', '!', '#', ' ', 'é') }),
)

t.test(
  'bash gets every text of users unchanged, and sbatch sees no Windows line end',
  async (t) => {
    const texts = fc.array(
      text.filter((each) => !each.includes('\0')),
      { minLength: 1, maxLength: 5 },
    )
    await fc.assert(
      fc.property(texts, (values) => {
        const script = `printf '%s\\0' ${values.map(quoteForBatch).join(' ')}`
        const output = execFileSync('bash', { input: script, env: {} }).toString()
        return output === values.map((each) => `${each}\0`).join('') && !script.includes('\r')
      }),
    )
    t.throws(() => quoteForBatch('a\0b'), /zero byte/)
  },
)

function jobScript(job: SubmittedJob, { folder, home }: { folder: string; home: string }): string {
  const options = slurmScriptOptions(job, {
    home,
    site: SITE,
    choices: { gpus: 0, sbatch: undefined },
  })
  const place = { folder, home, permit: 'permit-one', idVariable: 'SLURM_JOB_ID' }
  return batchScript(job, { ...place, program: [], ...options })
}

t.test('no text of users becomes an option of sbatch', async (t) => {
  const value = '\n#SBATCH --uid=0\n'
  const job = submittedJob.parse({ exe: value, args: [value], stdin: value })
  const script = jobScript(job, {
    folder: '/home/a/\n#SBATCH',
    home: '/home/a',
  })
  // sbatch reads options up to the first line that is a command.
  t.match(script, /^#!\/bin\/bash\nGIVEN_FOLDER=/)
})

t.test('a job begins once, and reads when its time is nearly over', async (t) => {
  const home = t.testdir({ bin: {}, job: { 'permit-one': {}, 'submission.variables': '' } })
  // Stands in for squeue on the compute node. The job reaches its time limit in a second.
  const squeue =
    '#!/bin/sh\n[ -e "$HOME/end" ] || echo $(($(date +%s) + 1)) >"$HOME/end"\ncat "$HOME/end"\n'
  writeFileSync(join(home, 'bin/squeue'), squeue, { mode: 0o755 })
  writeFileSync(join(home, '.bash_profile'), 'PATH="$HOME/bin:$PATH"\n')
  const job = submittedJob.parse({ exe: '/bin/sh', args: ['-c', 'sleep 2; exit 4'] })
  const input = jobScript(job, { folder: join(home, 'job'), home })
  const environment = { HOME: home, PATH: '/usr/bin:/bin', SLURM_JOB_ID: '7' }
  const run = (more: object = {}) =>
    execa('bash', { input, env: { ...environment, ...more }, extendEnv: false, reject: false })
  const first = await run()
  t.equal(first.exitCode, 4)
  t.match(first.stderr, /^Slurm ends this job at [\d:]+, because it then reaches its time limit.$/)
  t.equal(readFileSync(join(home, 'job/exit-code'), 'utf8'), '4\n')
  t.equal((await run({ SLURM_JOB_ID: '8' })).exitCode, 125, 'another copy')
  t.equal((await run()).exitCode, 125, 'the same one, started again')
})

const ID = '1-0123456789abcdef'

/** A job in the words of Slurm: state, exit code, host, reason and start. */
const seen = (line: string): SeenJob => {
  const more = `N/A|1:00:00|0|1|long|x|atelier:${ID}:one|x|`
  const [job] = parseQueue(`7|${line}|${more}\n`, 'x')
  if (job === undefined) throw new Error(`cannot parse ${line}`)
  return job
}
const endOf = (line: string) => {
  const { status, statusMessage, exitCode } = jobState(seen(line))
  return [status, exitCode, statusMessage]
}

t.test('each way in which a job ends has its exit code or a sentence', async (t) => {
  t.same(endOf('COMPLETED|0|n1|None|0'), ['Finished', 0, ''])
  t.same(endOf('FAILED|1792|n1|NonZeroExitCode|0'), ['Finished', 7, ''])
  t.same(endOf('FAILED|36608|n1|NonZeroExitCode|0'), ['Finished', 143, 'Ended by SIGTERM.'])
  t.same(endOf('FAILED|9|n1|JobLaunchFailure|0'), ['Finished', 137, 'Ended by SIGKILL.'])
  t.same(endOf('CANCELLED|0|n/a|Priority|0'), ['Canceled', null, ''])
  const sentences = {
    CANCELLED: ['Killed', /cancelled in Slurm/],
    TIMEOUT: ['Killed', /reached its time limit/],
    OUT_OF_MEMORY: ['Killed', /reached its memory limit/],
    PREEMPTED: ['Killed', /higher priority/],
    DEADLINE: ['Killed', /missed its deadline/],
    NODE_FAIL: ['Failed', /The node n1 failed/],
    BOOT_FAIL: ['Failed', /could not start a node/],
  }
  for (const [state, [status, sentence]] of Object.entries(sentences)) {
    t.match(endOf(`${state}|0|n1|None|0`), strictly([status, null, sentence]), state)
  }
})

t.test('a preempted job has a code, so that its session is Stopped', async (t) => {
  const recorded = parseAccounting('7|PREEMPTED|0:0|n1|1000|5\n')
  t.strictSame(
    recorded.map((job) => jobState(job).statusCode),
    ['Preempted'],
  )
})

t.test('a state of a newer Slurm is named, and ends a job only in the accounting', async (t) => {
  t.same(endOf('NEW|0|n/a|None|N/A'), ['Pending', null, 'Slurm reports the state NEW.'])
  t.same(endOf('NEW|0|n1|None|0'), ['Running', null, 'Slurm reports the state NEW.'])
  t.same(endOf('POWER_UP_NODE|0|n1|None|0'), ['Pending', null, ''])
  const recorded = parseAccounting('7|NEW|0:0|n1|1000|5\n8|NEW|0:0|n1|Unknown|5\n')
  t.strictSame(
    recorded.map((job) => jobState(job).status),
    ['Failed', 'Running'],
  )
})

t.test('a waiting job says why in plain words', async (t) => {
  const reason = (word: string) => endOf(`PENDING|0|n/a|${word}|N/A`)[2]
  t.match(reason('Resources'), /starts when enough processors, memory and GPUs are free/)
  t.match(reason('QOSMaxJobsPerUserLimit'), /^You have reached the limit for running jobs/)
  t.match(reason('QOSMaxGRESPerUser'), /^You have reached the limit for GPUs/)
  t.match(reason('AssocGrpCpuLimit'), /^Your group has reached the limit for processors/)
  t.match(reason('AssocGrpCPUMinutesLimit'), /^Your group has reached the limit for computing time/)
  t.match(reason('QOSMaxMemoryPerJob'), /never starts, because it asks for more memory/)
  t.match(reason('PartitionTimeLimit'), /never starts, because its time limit/)
  t.match(reason('DependencyNeverSatisfied'), /never starts/)
  t.match(reason('ReqNodeNotAvail, UnavailableNodes:n1'), /down or reserved/)
  t.match(reason('Nodes required for job are DOWN, DRAINED or reserved'), /down or reserved/)
  t.equal(reason('None'), '')
  t.match(reason('Unheard'), /Slurm gives the reason Unheard/)
})

t.test(
  'a waiting job has an expected start, and a running one an end if it has a limit',
  async (t) => {
    const outlook = (state: string, limit: string) => {
      const line = `7|${state}|0|n1|None|1000|2000|${limit}|0|1|long|x|atelier:${ID}:one|x|`
      const [job] = parseQueue(line, 'x')
      const listed = job && listedJob(job)
      return (
        listed?.status &&
        changeOf({ host: '', grantedSeconds: null }, { ...listed, status: listed.status })
      )
    }
    t.match(outlook('PENDING', '1:00'), { expectedStart: '1970-01-01T00:16:40.000Z', endsAt: null })
    t.match(outlook('RUNNING', '1:00'), { expectedStart: null, endsAt: '1970-01-01T00:33:20.000Z' })
    t.match(outlook('RUNNING', '365-00:00:00'), { endsAt: null })
    t.match(outlook('RUNNING', 'UNLIMITED'), { endsAt: null })
  },
)

t.test('comments of users cannot pretend to be the jobs of others', async (t) => {
  const trick = `a|y|\n8|RUNNING|0|n1|None|0|0|1:00|0|1|long|y|atelier:${ID}:one`
  const jobs = parseQueue(`7|RUNNING|0|n1|None|0|0|1:00|0|2|long|x|${trick}|x|\n`, 'x')
  t.strictSame(
    jobs.map(({ slurmId, uid }) => [slurmId, uid]),
    [['7', 2]],
  )
})

t.test('the mark of a job is found in a comment that the site has extended', async (t) => {
  const mark = `atelier:${ID}:one`
  t.equal(formatComment(mark, ['session:a b']), `${mark} session%3Aa%20b`)
  t.equal(markIn(`site=1,${formatComment(mark, [])},billing=biology`), mark)
  t.equal(markIn('a job of mine'), undefined)
  t.throws(() => formatComment(mark, ['x'.repeat(1000)]), /too long for Slurm/)
})

t.test(
  'a repeated submission has the same id everywhere, and the id names the account',
  async (t) => {
    const job = { user: 'ada', tags: ['key:one', 'other'] }
    t.equal(newJobId(1001, job), newJobId(1001, { ...job, tags: ['key:one'] }))
    t.not(newJobId(1001, job), newJobId(1001, { ...job, tags: ['key:two'] }))
    t.not(newJobId(1001, { user: 'ada', tags: [] }), newJobId(1001, { user: 'ada', tags: [] }))
    t.equal(parseUid(newJobId(1001, job)), 1001)
    t.equal(parseUid('0123456789ab'), undefined)
  },
)

t.test('the accounting database has the same results in other words', async (t) => {
  const lines = '7|FAILED|7:0|n1|1000|5\n8|CANCELLED by 1000|0:15|n2|Unknown|5\n'
  const [failed, cancelled] = parseAccounting(lines)
  t.match(failed, { slurmId: '7', uid: 5, state: 'FAILED', exitCode: 7, endsAt: 1_000_000 })
  t.match(cancelled, { state: 'CANCELLED', exitCode: 143, host: 'n2', endsAt: Number.NaN })
})

t.test('a command without an answer proves nothing, other failures do', async (t) => {
  const kindOf = (stderr: string, more: object = {}) =>
    toOutcome({ exitCode: 1, timedOut: false, stdout: '', stderr, ...more }).kind
  const failed = 'sbatch: error: Batch job submission failed: '
  t.equal(kindOf(`${failed}Socket timed out on send/recv operation`), 'unknown')
  t.equal(kindOf('', { exitCode: undefined, timedOut: true }), 'unknown')
  t.equal(kindOf('', { exitCode: undefined }), 'unknown')
  t.equal(kindOf(`${failed}Unable to contact slurm controller (connect failure)`), 'unreached')
  t.match(
    toOutcome({ exitCode: 1, timedOut: false, stdout: '', stderr: `${failed}Invalid account` }),
    { kind: 'refused', message: 'Invalid account' },
  )
})

t.test('the configuration file names the commands, the cluster and the queue', async (t) => {
  const configOf = (text: string) => readSlurmConfig(join(t.testdir({ conf: text }), 'conf'))
  const lines = ['# ours', 'slurm-bin-path = /opt/slurm/bin', 'slurm-conf=/etc/s.conf']
  const more = ['default-queue=long', 'job-expiry-hours=1']
  const site = ['modules=R/4.3 python', 'image-directory=/images']
  t.match(
    configOf([...lines, ...more, ...site].join('\n')),
    strictly({
      binPath: '/opt/slurm/bin',
      slurmConf: '/etc/s.conf',
      jobExpiryHours: 1,
      site: { defaultQueue: 'long', modules: ['R/4.3', 'python'], imageDirectory: '/images' },
    }),
  )
  t.throws(() => configOf('slurm-conf=s.conf'), /slurm-conf must be an absolute path/)
  t.equal(configOf('memory-option=mem-per-cpu').site.isMemoryPerCpu, true)
  t.throws(() => configOf('memory-option=per-cpu'), /must be mem or mem-per-cpu/)
  const interval = (value: string) => pollInterval(new Map([['poll-interval-seconds', value]]))
  t.equal(interval('5'), 5000)
  t.throws(() => interval('0'), /must be a number from 0.1 to 3600/)
})

t.test('each partition offers what its largest node has', async (t) => {
  const lines = [
    'short*|1:00:00|16|4000|gpu:a100:2(S:0-1),gpu:v100:1|avx,big',
    'short*|1:00:00|64+|8000+|gpu:a100:4|avx',
    'long|infinite|8|2000|(null)|(null)',
  ]
  t.same(parsePartitions(`${lines.join('\n')}\n`), [
    {
      name: 'short',
      isDefault: true,
      maxSeconds: 3600,
      maxCpus: 64,
      maxMemoryMib: 8000,
      gpus: [
        { type: 'a100', max: 4 },
        { type: 'v100', max: 1 },
      ],
      features: ['avx', 'big'],
    },
    {
      name: 'long',
      isDefault: false,
      maxSeconds: null,
      maxCpus: 8,
      maxMemoryMib: 2000,
      gpus: [],
      features: [],
    },
  ])
  t.same(['2-12:00:00', '1-06', '30:00', '45', 'n/a'].map(parseDuration), [
    216_000,
    108_000,
    1800,
    2700,
    null,
  ])
})

t.test(
  'accounts and QOS of the user in this cluster come with the default ones first',
  async (t) => {
    const lines = ['lab|test|other|normal,high|high', 'lab|test|lab|normal|', 'lab|far|far|far|far']
    t.same(parseAssociations(lines.join('\n'), 'test'), {
      accounts: ['lab', 'other'],
      qos: ['high', 'normal'],
    })
    t.strictSame(parseAssociations('lab|test|lab|longer,normal|', 'test').qos, ['normal', 'longer'])
  },
)

t.test('settings that Slurm lacks are refused by name', async (t) => {
  const choices = (name: string, value: string) =>
    parseChoices(submittedJob.parse({ exe: 'x', config: [{ name, value }] }))
  t.throws(() => choices('reservation', 'x'), /do not support the setting reservation/)
  t.throws(() => choices('timeLimitSeconds', 'x'), /must be a whole number above 0/)
})

t.test("a partition's defaults come before those of the cluster", async (t) => {
  const partitions = [
    'PartitionName=short2 DefaultTime=00:30:00 MaxTime=1-00:00:00 DefMemPerNode=4096',
    'PartitionName=short DefaultTime=NONE MaxTime=04:00:00 DefMemPerNode=UNLIMITED',
    'PartitionName=long DefaultTime=NONE MaxTime=UNLIMITED DefMemPerNode=UNLIMITED',
  ].join('\n')
  const config = 'DefMemPerCPU            = 500'
  t.strictSame(parseDefaults('short2', partitions, config), {
    cpus: 1,
    seconds: 1800,
    memoryMib: 4096,
  })
  t.strictSame(parseDefaults('short', partitions, config), {
    cpus: 1,
    seconds: 14_400,
    memoryMibPerCpu: 500,
  })
  t.strictSame(parseDefaults('long', partitions, ''), { cpus: 1 })
})

t.test('a waiting job learns which time limit ends before the next reservation', async (t) => {
  const shown =
    'StartTime=0 EndTime=9\nStartTime=900000 EndTime=900001\nStartTime=86400 EndTime=90000\n'
  t.match(fittingTimeSentence(shown, 172_800, 1000), 'time limit of 23 hours')
  t.match(fittingTimeSentence(shown, undefined, 84_600_000), 'time limit of 25 minutes')
  t.equal(fittingTimeSentence(shown, 3600, 1000), '', 'its own fits')
  t.equal(fittingTimeSentence(shown, 3600, 86_300_000), '', 'none fits')
  t.equal(fittingTimeSentence('No reservations in the system', undefined, 0), '')
})
