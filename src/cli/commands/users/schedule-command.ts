import { Argument, Command, InvalidArgumentError, Option } from 'commander'
import { MISSED_RULES, OVERLAP_RULES } from '../../../jobs/schedules/schedule.ts'
import { apiCommand } from '../../api-command.ts'
import type { ConfigOptions } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import type { JsonOption, Teaching } from '../../describe.ts'
import {
  createSchedule,
  deleteSchedule,
  editSchedule,
  listSchedules,
  runSchedule,
  setEnabled,
  showSchedule,
  type CreateOptions,
  type EditOptions,
} from '../../jobs/schedule-actions.ts'
import { idOnlyOption, withJobOptions, withTarget } from '../../options/job-options.ts'
import { parseCount } from '../../options/parse-count.ts'
import { withCode, withReaders } from '../../options/reader-options.ts'
import { withResources } from '../../options/resource-flags.ts'
import type { UserOption } from '../../options/user-option.ts'
import { wordsOf } from '../../run-program.ts'

type Options = ConfigOptions & JsonOption & UserOption

export function scheduleCommand(context: CliContext): Command {
  const one = (name: string, teaching: Teaching) =>
    apiCommand(name, teaching).addArgument(
      new Argument(
        '<schedule>',
        'the name of the schedule, its id, or the first 4 or more characters of its id',
      ),
    )

  const createLeaf = withChoices(
    apiCommand('create', {
      summary: 'run a job repeatedly',
      description:
        'Creates a schedule that runs a file or an allowed command as a job at the times of a cron expression (minute hour day month weekday). In a cluster, each run happens only once. When clocks go forward, runs in the skipped hour start at its end. When clocks go back, runs in the repeated hour happen once.',
      examples: [
        ['atelier schedule create --cron "30 6 * * MON-FRI" report.R', 'on weekdays at 6:30'],
        [
          'atelier schedule create --cron "0 * * * *" --missed once sync.py -- --all',
          'every hour; after an outage, one run replaces all missed runs',
        ],
        [
          'atelier schedule create --after fetch.py report.qmd',
          'runs whenever that schedule has succeeded',
        ],
        [
          'atelier schedule create --cron @weekly weekly.ipynb --publish weekly --to @finance',
          'this group can always open its last good result',
        ],
        ['atelier schedule create --cron "0 2 * * *" --command nightly', 'runs an allowed command'],
      ],
    }),
  )
  createLeaf.option(
    '--publish <name>',
    'publish the last good result of a notebook or report under this name',
  )
  const create = withCode(withReaders(withTarget(withResources(createLeaf, 'jobs'))))
    .addArgument(new Argument('[file]', 'the file to run'))
    .addArgument(
      new Argument(
        '[arguments...]',
        'arguments for the job; put those that begin with a dash after --',
      ),
    )
    .option('--paused', 'create the schedule paused')
    .action(
      (
        file: string | undefined,
        args: readonly string[],
        options: Options & CreateOptions,
        called: Command,
      ) => createSchedule(context, { file, args, options, words: wordsOf(called) }),
    )

  const list = apiCommand('list', {
    summary: 'show your schedules',
    description:
      'Shows your schedules, oldest first, with the next run, how many of the last runs succeeded, and why the last one did not.',
    examples: [['atelier schedule list', 'as a table']],
  }).action((options: Options) => listSchedules(context, options))

  const show = one('show', {
    summary: 'show a schedule',
    description: 'Shows what a schedule runs and when, with its last runs.',
    examples: [['atelier schedule show report', 'the schedule named report']],
  }).action((wanted: string, options: Options) => showSchedule(context, wanted, options))

  const edit = withChoices(
    one('edit', {
      summary: 'change a schedule',
      description:
        'Changes a schedule. Options that you omit stay unchanged. --send-to replaces all readers, and --send-file all their files.',
      examples: [['atelier schedule edit report --cron "0 7 * * *"', 'runs at 7:00 from now on']],
    }),
  )
    .option('--no-allow-fallback', 'fail instead of running with a fallback')
    .option('--no-mail', 'send you no mail after each run')
    .option('--no-send-to', 'remove all readers and their files')
    .option('--no-send-file', 'send the readers no further files')
    .option('--no-results', 'store results in the directory of the file')
    .option('--no-html', 'make no HTML, so that readers get the notebook and its code')
    .option('--no-keep', 'keep all results')
    .action((wanted: string, options: Options & EditOptions) =>
      editSchedule(context, wanted, options),
    )

  const pause = one('pause', {
    summary: 'pause a schedule',
    description: 'Pauses a schedule. A current run continues.',
    examples: [['atelier schedule pause report', 'until you resume it']],
  }).action((wanted: string, options: Options) => setEnabled(context, wanted, false, options))

  const resume = one('resume', {
    summary: 'resume a paused schedule',
    description: 'Resumes a paused schedule with its next run. Runs during the pause are skipped.',
    examples: [['atelier schedule resume report', 'continues with the next run']],
  }).action((wanted: string, options: Options) => setEnabled(context, wanted, true, options))

  const run = one('run', {
    summary: 'run a schedule now',
    description:
      'Submits the job of a schedule now and prints its id. The times of the schedule stay unchanged.',
    examples: [['atelier schedule run report', 'to test it']],
  })
    .addOption(idOnlyOption())
    .action((wanted: string, options: Options) => runSchedule(context, wanted, options))

  const remove = one('delete', {
    summary: 'delete a schedule',
    description: 'Deletes a schedule permanently. Its jobs stay in the list.',
    examples: [['atelier schedule delete report', 'the schedule named report']],
  }).action((wanted: string, options: Options) => deleteSchedule(context, wanted, options))

  const command = new Command('schedule')
    .summary('create, list, change and pause schedules for jobs')
    .description('Your schedules, which run jobs at the times of a cron expression.')
  for (const each of [create, list, show, edit, pause, resume, run, remove]) {
    command.addCommand(each)
  }
  return command
}

/** Adds the options that both `create` and `edit` have. */
function withChoices(command: Command): Command {
  const isNew = command.name() === 'create'
  const unless = (otherwise: string) => (isNew ? ` (default: ${otherwise})` : '')
  const timed = command
    .addOption(
      new Option(
        '--cron <expression>',
        'the times as minute hour day month weekday, in quotes, or a name such as @daily',
      )
        .argParser(parseTimes)
        .conflicts('after'),
    )
    .option(
      '--after <schedule>',
      'instead of times: run after each successful job of this schedule',
    )
    .option('--time-zone <zone>', `the time zone, such as Europe/Berlin${unless("this machine's")}`)
    .option('--name <name>', 'a name for the schedule')
    .option(
      '--keep <count>',
      `keep the results of only this many runs of a notebook or report${unless('all')}`,
      parseCount,
    )
    .addOption(
      new Option(
        '--missed <rule>',
        `after missed runs: skip them, or run once for all of them${unless('skip')}`,
      ).choices(MISSED_RULES),
    )
    .addOption(
      new Option(
        '--overlap <rule>',
        `if the previous run is still going: skip the new run, or allow it${unless('skip')}`,
      ).choices(OVERLAP_RULES),
    )
  return withJobOptions(timed)
}

/** The server would read the first of six fields as seconds, so that one star too many made a daily job hourly. */
function parseTimes(cron: string): string {
  if (!/^\d\S*(\s+\S+){5}$/.test(cron.trim())) return cron
  throw new InvalidArgumentError('Write five fields: minute, hour, day of month, month, weekday.')
}
