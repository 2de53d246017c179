import { Argument, Command, InvalidArgumentError, Option } from 'commander'
import { JOB_OUTCOMES } from '../../../jobs/job-outcome.ts'
import { apiCommand } from '../../api-command.ts'
import { CONNECT_HELP } from '../../client/connect.ts'
import { withLocalServer } from '../../client/local-server.ts'
import type { CliContext } from '../../context.ts'
import { describe } from '../../describe.ts'
import {
  listJobs,
  runAgain,
  showJob,
  stopJobs,
  submitJob,
  waitForJobs,
  type ListOptions,
  type RunAgainOptions,
  type ShowOptions,
  type StopOptions,
  type SubmitOptions,
} from '../../jobs/job-actions.ts'
import { followLogs, type LogOptions } from '../../jobs/job-logs.ts'
import type { Options } from '../../client/job-clients.ts'
import { idOnlyOption, oneMore, withJobOptions, withTarget } from '../../options/job-options.ts'
import { parseCpus, parseMemory, withResources } from '../../options/resource-flags.ts'
import { parseDuration } from '../../options/times.ts'
import { webhookSecretCommand } from './webhook-command.ts'
import { wordsOf } from '../../run-program.ts'

export function jobCommand(context: CliContext): Command {
  const job = new Argument(
    '<job>',
    'the name of the job or sweep, its id, or the first 4 or more characters of its id',
  )

  const jobs = new Argument('<job...>', `${job.description}; several are possible`)

  const submitLeaf = apiCommand('submit', {
    summary: 'run a file or an allowed command as a job',
    description:
      'Submits a job that runs an R script (.R), a Python script (.py), a shell script (.sh), a notebook (.ipynb), a report (.qmd, .Rmd) or a command that an administrator allows. Put arguments for the job that begin with a dash after --. The job keeps running if you close this terminal. In the terminal of a session, you need no API token.',
    examples: [
      [
        'atelier job submit model.R -- --seed 7',
        'prints the id of the job; arguments after -- are for the script',
      ],
      ['atelier job submit train.py --profile large --follow', 'also shows the output'],
      ['atelier job submit report.ipynb --env API_KEY', 'passes a variable of this terminal'],
      ['atelier job submit sales.qmd year=2026', 'renders a report with a parameter'],
      [
        'atelier job submit fit.ipynb alpha=0.1 --mail',
        'runs a notebook with a parameter, and mails you at its end',
      ],
      [
        'atelier job submit fit.ipynb --each alpha=0.1,0.5 --each seed=1..10',
        'runs a sweep of 20 jobs',
      ],
      ['atelier job submit collect.py --after fit', 'runs once that sweep has succeeded'],
      ['atelier job submit --command nightly', 'runs a command that the configuration allows'],
      [
        'atelier job submit train.py --cluster Slurm --cpus 8 --memory 32G --time 2d',
        'runs in another Launcher cluster',
      ],
    ],
  })
  const submit = withJobOptions(withTarget(withResources(submitLeaf, 'job')))
    .addArgument(new Argument('[file]', 'the file to run'))
    .addArgument(new Argument('[arguments...]', 'command-line arguments for the job'))
    .option('--name <name>', 'a name for the job')
    .option(
      '--each <name=values>',
      'run a job for each value, such as alpha=0.1,0.5 or seed=1..10; repeatable for all combinations. A value replaces its {name} in the arguments and in --env, or else follows the arguments',
      oneMore,
    )
    .option(
      '--each-row <file>',
      'run a job for each row of a CSV file whose first row has the names',
    )
    .option(
      '--after <job>',
      'start only after this job or sweep has succeeded; repeatable',
      oneMore,
    )
    .addOption(idOnlyOption())
    .option(
      '-f, --follow',
      'show the output until the job ends, and exit with its exit code (with --json, the output goes to standard error)',
    )
    .action(
      (
        file: string | undefined,
        args: readonly string[],
        options: Options & SubmitOptions,
        called: Command,
      ) => submitJob(context, { file, args, options, words: wordsOf(called) }),
    )

  const list = apiCommand('list', {
    summary: 'show your jobs',
    description:
      'Shows your jobs, newest first: id, name, state, exit code, submission time, run time and the reason for the state. A sweep has one line, except with --json.',
    examples: [
      ['atelier job list', 'the newest 50 jobs'],
      ['atelier job list --state Pending --state Running', 'jobs that have not ended'],
      [
        'atelier job list --failed --limit 5',
        'the last jobs that failed, with their last error line',
      ],
      ['atelier job list --all-users --json', 'jobs of all users, for administrators'],
    ],
  })
    .addOption(
      new Option('--state <state...>', 'only jobs in this state; repeatable').choices(JOB_OUTCOMES),
    )
    .option('--failed', 'only jobs that did not succeed, and that their owner has not stopped')
    .option('--all-users', 'jobs of all users, for administrators and roles')
    .option('--limit <number>', 'the maximum number of jobs', wholeNumber, 50)
    .addOption(new Option('--all', 'list all jobs, without a limit').conflicts('limit'))
    .action((options: Options & ListOptions) => listJobs(context, options))

  const show = apiCommand('show', {
    summary: 'show the details of a job',
    description:
      'Shows what a job runs, its state, where and when it ran, and its resource usage. For a sweep, it shows a table of its jobs.',
    examples: [['atelier job show 4f0q2m8x1c7z', 'as text']],
  })
    .addArgument(job)
    .option('--packages', 'show only the versions of the packages with which the job has started')
    .action((id: string, options: Options & ShowOptions) => showJob(context, id, options))

  const logs = describe(withLocalServer(new Command('logs')), {
    summary: 'print the output of a job',
    description:
      'Prints the output of a job. Its standard error goes to standard error. With --follow, the command continues until the job ends, even across restarts of the server. It exits with the exit code of the job, or with 75 if the job is lost.',
    examples: [
      ['atelier job logs model.R', 'the output so far, if only one job has this name'],
      ['atelier job logs -f --tail 20 4f0q2m8x1c7z', 'the last 20 lines, then new output'],
    ],
  })
    .addHelpText('after', CONNECT_HELP)
    .addArgument(job)
    .option('-f, --follow', 'continue until the job ends, and exit with its exit code')
    .addOption(
      new Option('--tail <lines>', 'print only the last lines')
        .argParser(wholeNumber)
        .conflicts('sinceLine'),
    )
    .option('--since-line <number>', 'start at this line, counted from 1', wholeNumber)
    .action((id: string, options: Omit<Options, 'json'> & LogOptions) =>
      followLogs(context, id, options),
    )

  const wait = apiCommand('wait', {
    summary: 'wait until jobs have ended',
    description:
      'Waits until all of these jobs and sweeps have ended with their retries, even across restarts of the server, and prints how they ended. It exits with 0 if all have succeeded. Otherwise it exits like "job logs --follow" for the first one that has not.',
    examples: [['atelier job wait 4f0q 9x2k', 'in a script, before the next step']],
  })
    .addArgument(jobs)
    .action((ids: string[], options: Options) => waitForJobs(context, ids, options))

  const stop = apiCommand('stop', {
    summary: 'stop jobs',
    description: 'Stops jobs and sweeps with SIGTERM, or kills them. A waiting job is canceled.',
    examples: [
      ['atelier job stop 4f0q2m8x1c7z', 'sends SIGTERM'],
      ['atelier job stop 4f0q2m8x1c7z --force', 'kills it at once'],
    ],
  })
    .addArgument(jobs)
    .option('--force', 'kill the job at once')
    .option('--reason <text>', 'for administrators and roles: what the owner reads')
    .addOption(
      new Option('--task <index>', 'stop only this task of an array').conflicts([
        'force',
        'reason',
      ]),
    )
    .action((ids: string[], options: Options & StopOptions) => stopJobs(context, ids, options))

  const again = apiCommand('run-again', {
    summary: 'submit a job again',
    description:
      'Submits a new job with the same file, arguments and variables. The jobs of a sweep are repeated within that sweep. Jobs that wait for the earlier job then wait for the new one.',
    examples: [
      ['atelier job run-again 4f0q2m8x1c7z', 'prints the id of the new job'],
      [
        'atelier job run-again fit --failed --memory 8G',
        'repeats the failed jobs of a sweep with more memory',
      ],
    ],
  })
    .addArgument(jobs)
    .option('--failed', 'repeat only the jobs that have ended without success')
    .option('--cpus <number>', 'another number of processors', parseCpus)
    .option('--memory <size>', 'another size of memory, such as 8G', parseMemory)
    .option('--time <duration>', 'another time limit, such as 8h', parseDuration)
    .option('--same-image', 'use the version of the image that the job had, not the current one')
    .addOption(idOnlyOption())
    .option(
      '-f, --follow',
      'show the output until the job ends, and exit with its exit code (with --json, the output goes to standard error)',
    )
    .action((ids: string[], options: Options & RunAgainOptions) => runAgain(context, ids, options))

  const command = new Command('job')
    .summary('submit, list, follow and stop your jobs')
    .description(
      'Your jobs: scripts that run independently of sessions. Atelier keeps their output.',
    )
  for (const each of [submit, list, show, logs, wait, stop, again, webhookSecretCommand(context)]) {
    command.addCommand(each)
  }
  return command
}

function wholeNumber(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('Use a whole number of at least 1.')
}
