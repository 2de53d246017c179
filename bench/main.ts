// The only file of the benchmarks that uses the process: arguments, signals, output and exit code.
import { parseArgs } from 'node:util'
import { CASES } from './cases/cases.ts'
import type { Effort } from './cases/bench-case.ts'
import { runCases } from './run-cases.ts'
import { Workplace } from './workplace.ts'

const FULL: Effort = {
  rounds: 3,
  visits: 7,
  seconds: 4,
  shortRounds: 13,
  // The cost of a request falls for the first five seconds.
  warmUpSeconds: 5,
  warmUpCount: 20_000,
  starts: 25,
  jobs: 100,
  samples: 300,
  webSockets: 1000,
  clusterSizes: [3, 10, 30, 50],
  deaths: 10,
  quietSeconds: 12,
  load: {
    sizes: [300, 3000],
    webSockets: 10_000,
    classSize: 100,
    hallSizes: [30, 300],
    idleSeconds: 30,
  },
}
const QUICK: Effort = {
  rounds: 2,
  visits: 2,
  seconds: 1,
  shortRounds: 2,
  warmUpSeconds: 1,
  warmUpCount: 5000,
  starts: 8,
  jobs: 20,
  samples: 40,
  webSockets: 300,
  clusterSizes: [3, 10],
  deaths: 2,
  quietSeconds: 5,
  load: { sizes: [30, 300], webSockets: 1000, classSize: 20, hallSizes: [10, 30], idleSeconds: 15 },
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { json: { type: 'boolean' }, quick: { type: 'boolean' }, help: { type: 'boolean' } },
})
const names = CASES.map(({ name }) => name)
const unknown = positionals.filter((name) => !names.includes(name))

if (values.help === true || unknown.length > 0) {
  for (const name of unknown) process.stderr.write(`There is no benchmark ${name}.\n`)
  process.stderr.write(
    [
      'npm run bench -- [name …] [--quick] [--json]',
      `  name     one of ${names.join(', ')}; all of them without a name`,
      '  --quick  shorter and fewer rounds, to see whether something works',
      '  --json   JSON lines instead of tables\n',
    ].join('\n'),
  )
  process.exit(unknown.length > 0 ? 2 : 0)
}

const workplace = new Workplace()
// End all programs when the benchmark exits for any reason.
process.on('exit', () => workplace.clear())
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => process.exit(1))
}
process.stdout.on('error', () => process.exit(1))

const isTerminal = process.stderr.isTTY
const kept = await runCases({
  cases: CASES.filter(
    ({ name, partOf }) =>
      positionals.length === 0 || positionals.some((each) => each === name || each === partOf),
  ),
  workplace,
  effort: values.quick === true ? QUICK : FULL,
  json: values.json === true,
  print: (text) => process.stdout.write(text),
  say: (text) => {
    if (isTerminal) process.stderr.write(`\r\u001b[K${text}`)
  },
})
process.exit(kept ? 0 : 1)
