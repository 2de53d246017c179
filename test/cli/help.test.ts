import t from 'tap'
import { pathOf } from '../../src/cli/run-program.ts'
import { atelierProgram } from '../../src/cli/program.ts'
import { calledBy, leaves } from './fixtures/called-by.ts'
import { run, testContext } from './fixtures/run.ts'

const PRINTS_NO_ANSWER = [
  'atelier setup',
  'atelier ssh',
  'atelier ssh-config',
  'atelier login',
  'atelier logout',
  'atelier audit export',
  'atelier node',
  'atelier launcher',
  'atelier plugin local',
  'atelier plugin slurm',
  'atelier plugin grid-engine',
  'atelier plugin kubernetes',
  'atelier completion',
  // They print a token or a document, or write files.
  'atelier credential token',
  'atelier credential policy',
  'atelier credential documents',
  // Prints the output of a job.
  'atelier job logs',
  'atelier session logs',
]

t.test('the help of every command has a description and valid examples', async (t) => {
  for (const command of leaves(await atelierProgram(testContext()))) {
    const path = pathOf(command)
    const { code, stdout } = await run(...path.split(' ').slice(1), '--help')
    t.equal(code, 0, path)
    t.ok(
      command.summary().length > 5 && command.description().length > 40,
      'it has a summary and a description',
    )
    for (const option of command.options) t.not(option.description, '', option.flags)
    const examples = [...stdout.matchAll(/^ {2}\$ (atelier .*)$/gm)].map(([, line = '']) => line)
    t.ok(examples.length > 0, 'examples')
    for (const example of examples) {
      t.ok(example.startsWith(path), example)
      t.equal(await calledBy(example), path, example)
    }
  }
})

t.test('the help lists each command under the readers who need it', async (t) => {
  const { stdout } = await run('--help')
  const headings = stdout.match(/^(For .*|Commands):$/gm)
  t.equal(headings?.length, 5)
  t.notMatch(stdout, /^Commands:/m)
  t.match(stdout, /For users:\n {2}session [^]*For administrators, to operate:\n {2}doctor /)
})

t.test('every command that prints a result has the option --json', async (t) => {
  for (const command of leaves(await atelierProgram(testContext()))) {
    const path = pathOf(command)
    const hasJson = command.options.some(({ long }) => long === '--json')
    t.equal(hasJson, !PRINTS_NO_ANSWER.includes(path), path)
  }
})

t.test('an invalid command line prints one error line and exits with code 2', async (t) => {
  const cases: [args: string[], says: RegExp][] = [
    [
      ['strat'],
      /^atelier: unknown command 'strat' \(Did you mean start\?\)\. See: npm run atelier -- --help\n$/,
    ],
    [['session', 'lst'], /Did you mean list\?\)\. See: npm run atelier -- session --help\n$/],
    [
      ['session', 'stop'],
      /missing required argument 'session'\. See: npm run atelier -- session stop --help/,
    ],
    [
      ['ide', 'install', 'emacs'],
      /: 'emacs' is not a valid ide\. Allowed choices are jupyterlab, /,
    ],
    [['session', 'list', '--forse'], /unknown option '--forse'/],
    [['config', 'check', '--config'], /argument missing/],
    [['completion', 'tcsh'], /Allowed choices are bash/],
    [['sign-in', 'now'], /too many arguments/],
    [['stop'], /unknown command 'stop'\. .* with: systemctl stop atelier\. See: /],
    [['status'], /'status'\. See the state of all nodes with: npm run atelier -- node list\. /],
    [
      ['job', 'submit', 'x.py', '--epochs', '3'],
      /put -- before the program's arguments: -- --epochs\. /,
    ],
    [['schedule', 'create', '--cron', '@daily', 'x.py', '--port', '3'], /: -- --port\. /],
    [['schedule', 'create', '--cron', '0 9 * * * *', 'x.py'], /Write five fields/],
    [['start', '--port', '80'], /'--port'\. .* add: --set server\.port=VALUE\. See: /],
  ]
  for (const [args, says] of cases) {
    const { code, stdout, stderr } = await run(...args)
    t.equal(code, 2, args.join(' '))
    t.match(stderr, says)
    t.equal(stderr.split('\n').length, 2, 'one line')
    t.equal(stdout, '')
  }
  const { code, stderr } = await run('session', 'list', '--forse', '--json')
  t.equal(code, 2)
  t.match(JSON.parse(stderr), { error: { code: 'USAGE', message: /unknown option '--forse'/ } })
})

t.test(
  'prints help without a command, and exits with code 0 for --version and --help',
  async (t) => {
    t.match(await run(), { code: 2, stderr: /Usage: atelier/ })
    t.match(await run('session'), { code: 2, stderr: /Usage: atelier session/ })
    t.match(await run('--version'), { code: 0, stdout: '1.2.3\n', stderr: '' })
    t.match(await run('--help'), {
      code: 0,
      stdout: /Terms:[^]*session {3}a running IDE/,
      stderr: '',
    })
    t.match(await run('help', 'session'), { code: 0, stdout: /Usage: atelier session/ })
  },
)
