import t from 'tap'
import type { Config } from '../../../src/config.ts'
import {
  planElsewhere,
  planOnSlurm,
  type ScriptRequest,
} from '../../../src/jobs/batch/batch-plan.ts'
import { HEAD_BYTES } from '../../../src/jobs/batch/directives.ts'
import type { Profile } from '../../../src/placement/chosen-resources.ts'
import { userLimits } from '../../../src/placement/limits.ts'

const MIB = 1024 * 1024
const LIMITS = { cpus: 8, memory_mib: 4096, gpus: 2, time_limit_seconds: 3600, queues: ['a', 'b'] }
const SMALL: Profile = {
  name: 'small',
  title: 'Small',
  cpus: 4,
  memoryBytes: 1000 * MIB,
  cluster: null,
  options: { account: 'course' },
}

interface Circumstances extends Partial<ScriptRequest> {
  readonly limits?: Config['limits'][string]
  readonly offered?: readonly Profile[]
}

function planOf(text: string, { limits = {}, offered = [], ...more }: Circumstances = {}) {
  const defaults = { workingDirectory: null, profile: null, options: null, environment: {} }
  const request = { script: '/home/ada/run.sh', name: 'run.sh', ...defaults, ...more }
  const allowance = { cluster: 'hpc', limits: userLimits({ '*': limits }, 'ada', []), offered }
  return planOnSlurm(Buffer.from(text), request, allowance)?.changes
}

const plan = (options: string, more?: Circumstances) =>
  planOf(`#!/bin/sh\n#SBATCH ${options}\necho\n`, more)
const sbatchOf = (options: string, more?: Circumstances) =>
  plan(options, more)?.batch.applied?.sbatch.join(' ')
const effects = (changes: ReturnType<typeof plan>) =>
  changes?.batch.directives.map(({ text, effect }) => `${text} ${effect}`)
const refusal = (options: string, more?: Circumstances) =>
  plan(options, more)?.batch.directives.find(({ effect }) => effect === 'refused')?.reason

t.test(
  'the options of Slurm since 25.05 are refused by name, unless they are allowed',
  async (t) => {
    const options = [
      '--mem-update=10@5',
      '--resources=flat:1',
      '--container-type=oci',
      '--spread-segments',
      '--consolidate-segments',
    ]
    for (const option of options) {
      const name = option.slice(2).split('=')[0] ?? ''
      t.strictSame(effects(plan(option)), [`${option} refused`])
      t.match(sbatchOf(option, { limits: { sbatch_options: [name] } }), option)
    }
    t.match(refusal('--requeue=expedite'), /expedited requeues. Use --requeue/)
  },
)

t.test('every spelling of an option means the same', async (t) => {
  const spellings = ['--ntasks=4', '--ntasks 4', '-n4', '-n 4', '-n "4" # four', '-n\n#SBATCH 4']
  for (const options of spellings) t.equal(sbatchOf(options), '--ntasks=4', options)
  t.equal(sbatchOf('--cpus-per-t 2 -HOn4'), '--hold --overcommit --cpus-per-task=2 --ntasks=4')
  t.equal(sbatchOf('--tasks-per-node=2 -n 5'), '--ntasks-per-node=2 --ntasks=5 --nodes=3')
  t.equal(plan(String.raw`-J a\ 'b #'"c"`)?.name, 'a b #c')
  const windows = planOf('\uFEFF#SBATCH -p long\r\n\r\n#SBATCH -t 5\r\necho\r\n')
  t.strictSame(windows?.options, { queue: 'long', timeLimitSeconds: 300 })
  const times = ['90', '90:00', '1:30:00', '0-1:30', '1:29:01', '2-0']
  t.strictSame(
    times.map((time) => plan(`-t ${time}`)?.options?.timeLimitSeconds),
    [5400, 5400, 5400, 5400, 5400, 172_800],
  )
})

t.test('no line is dropped in silence', async (t) => {
  const lines = [
    '#SBATCH -t 1 --wait',
    ' #SBATCH -c 2',
    '#PBS -l x',
    '#SBATCH -t 2',
    'cd',
    '#SBATCH -n 3',
  ]
  t.strictSame(effects(planOf(lines.join('\n'))), [
    '--time=1 replaced',
    '--wait ignored',
    '#SBATCH -c 2 ignored',
    '#PBS -l x ignored',
    '--time=2 applied',
    '#SBATCH -n 3 ignored',
  ])
  t.equal(planOf('#!/bin/sh\n##SBATCH -n 2\n# SBATCH -n 2\necho\n'), undefined)
  const long = `#SBATCH -n 1\n${'#'.repeat(HEAD_BYTES)}`.slice(0, HEAD_BYTES)
  t.strictSame(effects(planOf(long)), ['--ntasks=1 applied', '# refused'])
  t.strictSame(effects(planElsewhere(Buffer.from('#SBATCH -a 1-3\ncd\n#SBATCH -n 2'))?.changes), [
    '--array=1-3 refused',
  ])
})

t.test('an array runs no more tasks at once than its user may run jobs', async (t) => {
  const limits = { jobs: 3 }
  t.match(sbatchOf('-a 1-9%5', { limits }), /--array=1-9%3$/)
  t.match(sbatchOf('-a 1-9%2', { limits }), /--array=1-9%2$/)
  t.strictSame(plan('-a 0-8:4,4,9')?.batch.applied?.array, { tasks: 4, atOnce: 4 })
})

t.test('what cannot run is refused with its reason', async (t) => {
  const reasons = {
    '-a 3-1': /at most 1000 tasks/,
    '--arr=0-1000': /at most 1000 tasks/,
    '-n 1\n#SBATCH hetjob\n#SBATCH -n 1': /heterogeneous/,
    '-n 1 : -n 1': /heterogeneous/,
    '--cpus=4': /--cpus-per-task or --cpus-per-gpu/,
    '--wrap=ls': /does not run the script/,
    '--uid=0': /runs as its owner/,
    '--reservation=course': /ask your administrator/,
    '--memory=4G': /spelling/,
    '-J my job': /no option/,
    '-J "open': /quotation mark/,
    '-n': /value is missing/,
    '-n 1k': /whole number/,
    '--gres=gpu:1k': /gpu:2/,
    '--mem=1.5G': /size such as/,
    '-w ./hosts': /names such as/,
    '-t soon': /HH:MM:SS/,
    '--export=ATELIER_TOKEN=x': /NAME=VALUE/,
    [`-${'H'.repeat(100_000)}`]: /at most 100 options/,
  }
  for (const [options, reason] of Object.entries(reasons)) {
    t.match(refusal(options), reason, options.slice(0, 40))
  }
  const limits = { sbatch_options: ['reservation', 'site-image', 'array'] }
  t.equal(
    sbatchOf('--reserv course --site-image r4', { limits }),
    '--reservation=course --site-image=r4 --nodes=1',
  )
  t.match(refusal('--uid=0', { limits }), /runs as its owner/)
})

t.test('limits hold for the whole job, on all its nodes', async (t) => {
  const within = [
    '-N 2 --ntasks-per-node 2 -c 2 --mem 2G --gres gpu:1,scratch:100 -p a,b -t 60',
    '-n 8 --mem-per-cpu 512',
    '-n 8 -N 1 --mem 4G -G a100:2',
  ]
  for (const options of within) t.equal(refusal(options, { limits: LIMITS }), undefined, options)
  const beyond = {
    'most 8 processors': [
      '-c 9',
      '-n 3 -c 3',
      '-N 1-9',
      '-N 3 --tasks 3',
      '-w n[1-4],r[1-2]n[1,3-4]',
      '--mincpus 9',
      '-G 2 --cpus-per-gpu 5',
      '-G 2 --gpus-per-task 1 -c 5',
      '--exclusive',
      '-B 2:8',
      '--ntasks-per-core 2',
      '--tres-per-task cpu=9',
    ],
    'most 4096 MiB': ['--mem 5G', '--mem 0', '-n 2 --mem 3G', '-c 5 --mem-per-cpu 1G'],
    'most 2 GPUs': ['--gres gpu:3', '-N 3 --gres gpu', '-n 3 --gpus-per-task 1', '--gres shard:9'],
    'most 1 hour': ['-t 61', '-t 0', '--time=UNLIMITED'],
    'may use: a, b': ['-p c', '-p a,c'],
  }
  for (const [limit, all] of Object.entries(beyond)) {
    for (const options of all) {
      t.match(refusal(options, { limits: LIMITS }), limit, options)
      t.equal(refusal(options), undefined, `${options} without limits`)
    }
  }
  t.strictSame(plan('-c 2', { limits: LIMITS })?.options, { queue: 'a', timeLimitSeconds: 3600 })
  t.equal(sbatchOf('-n 2 -C big*4'), '--ntasks=2 --nodes=1-2')
})

t.test('a resource profile is the most that a script gets, and fills in the rest', async (t) => {
  const offered = [SMALL]
  t.equal(sbatchOf('-t 5', { offered }), '--cpus-per-task=4 --mem=1000M --nodes=1')
  t.equal(sbatchOf('-N 2', { offered }), '--nodes=2 --mem-per-cpu=500M')
  t.match(refusal('-n 5', { offered }), /profile small has at most 4 processors/)
  t.match(refusal('-G 1', { offered }), /profile small has at most 0 GPUs/)
  t.match(refusal('-A lab', { offered }), /profile small sets this to course/)
  const free = { offered, limits: { custom_resources: true } }
  t.equal(refusal('-n 5', free), undefined)
  t.match(refusal('-n 5', { ...free, profile: 'small' }), /profile small/)
})

t.test("the user's choices replace the script's, and count towards the limits", async (t) => {
  const options = { cpus: 2, memoryMib: 100, queue: 'a' }
  const more = { options, name: 'mine', workingDirectory: '/data', limits: LIMITS }
  const changes = plan('-n 4 -c 9 --mem-per-cpu 9G -p c -J its -D out', more)
  t.strictSame(
    changes?.batch.directives.map(({ effect }) => effect),
    ['applied', 'replaced', 'replaced', 'replaced', 'replaced', 'replaced'],
  )
  t.match(changes, { name: 'mine', workingDirectory: '/data', limits: { cpus: 8 } })
  t.match(refusal('-n 5', more), /10 processors in total/)
  t.equal(plan('-D ../out')?.workingDirectory, '/home/out')
})

t.test('values of --export reach the job, but not its page', async (t) => {
  const changes = plan('--export=ALL,KEY=secret')
  t.equal(changes?.batch.applied?.environment['KEY'], 'secret')
  t.strictSame(effects(changes), ['--export=ALL,KEY=… applied'])
})
