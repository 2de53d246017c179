import { type Command, InvalidArgumentError, Option } from 'commander'
import { WEBHOOK_FORMATS } from '../../deliveries/webhooks/chat-message.ts'
import { HTML_FORMS, MAX_RETRIES } from '../../jobs/workbench-job.ts'

/** Returns `--id-only`, for the commands that submit a job. */
export function idOnlyOption(): Option {
  return new Option('--id-only', 'print only the id of the job, for scripts').conflicts([
    'json',
    'follow',
  ])
}

/** Adds the options that say what a new job or schedule runs. */
export function withTarget(command: Command): Command {
  return command
    .option('--command <name>', 'run this allowed command instead of a file')
    .addOption(
      new Option('--kind <kind>', 'the type of the file, if its name does not show it').choices([
        'r',
        'python',
        'shell',
        'notebook',
      ]),
    )
    .option('--no-inherit', 'in a session: do not take over its Python, R and image')
}

/** Adds the options of a job that a schedule has too, and can change later. */
export function withJobOptions(command: Command): Command {
  const orDefault =
    command.name() === 'edit' ? ', or "default" for what a new job of the file would get now' : ''
  return command
    .option('--python <id>', `the Python version, an id from "atelier versions"${orDefault}`)
    .option('--r <id>', 'the R version, an id from "atelier versions"')
    .option(
      '--kernel <name>',
      'the kernel that runs a notebook (default: the one that the notebook names)',
    )
    .option(
      '--env <name[=value]>',
      'an environment variable for the job; without =value, it has the value in this terminal; repeatable. For passwords, see "atelier secret"',
      oneMore,
    )
    .option(
      '--secret <name>',
      'a secret that the job needs, also one that applies only on request; repeatable',
      oneMore,
    )
    .option(
      '--allow-fallback',
      'run with a warning if the job cannot have the environment, kernel or #SBATCH lines that its file or project names',
    )
    .option('--workdir <directory>', 'the working directory (default: the directory of the file)')
    .option(
      '--results <directory>',
      'where a notebook or report stores its result (default: the directory of the file)',
    )
    .addOption(
      new Option(
        '--html <form>',
        'the HTML of a notebook, which its readers get; with none they get the notebook and its code (default: without-code if it has readers)',
      ).choices([...HTML_FORMS, 'none']),
    )
    .option('--webhook <url>', 'the URL that Atelier notifies when the job ends')
    .addOption(
      new Option(
        '--webhook-format <format>',
        'the job as JSON (the default), or a message for this chat service',
      ).choices(WEBHOOK_FORMATS),
    )
    .option(
      '--retries <count>',
      'repeat the job this often after a failure, a reboot or a maintenance, with growing pauses',
      parseRetries,
    )
    .option('--mail', 'send you a mail when the job ends')
    .option(
      '--send-to <address>',
      'mail the report, notebook or files to this reader if the job succeeds; repeatable',
      oneMore,
    )
    .option(
      '--send-file <path>',
      'a file or quoted pattern, from the working directory, that the readers get if the job has written it; repeatable',
      oneMore,
    )
}

function parseRetries(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_RETRIES) return Number(text)
  throw new InvalidArgumentError(`Use a whole number from 0 to ${MAX_RETRIES}.`)
}

export function oneMore(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text]
}
