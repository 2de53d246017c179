import { type Command, Option } from 'commander'
import { FRAMEWORKS } from '../../../ides/apps/published/published-run.ts'
import { apiCommand } from '../../api-command.ts'
import type { CliContext } from '../../context.ts'
import { oneMore } from '../../options/job-options.ts'
import { withCode, withReaders } from '../../options/reader-options.ts'
import { withResources } from '../../options/resource-flags.ts'
import { publish, type PublishOptions } from '../../publications/publish.ts'

/** `atelier publish` */
export function publishCommand(context: CliContext): Command {
  const command = apiCommand('publish', {
    summary: 'publish a report or an app at a lasting address',
    description:
      'Copies a document or the folder of an app, and prints its lasting address. If you have published it before, it gets a new version, and options that you omit stay unchanged. For an app, it waits until the new version answers.',
    examples: [
      ['atelier publish sales.html --to @finance', 'a page, with the files that it loads'],
      [
        'atelier publish dashboard/app.py --name sales --to @finance,ada',
        'an app, with its folder',
      ],
      ['atelier publish dashboard --live data --dry-run', 'shows what would be copied'],
      ['atelier publish --job fit.R --to ada', 'the arguments, code and output of a job'],
    ],
  })
    .argument('[path]', 'HTML, a site, a notebook, a PDF, a table, or an app')
    .option('--name <name>', 'the publication that is created or gets a new version')
  withCode(withReaders(command))
    .option('--dry-run', 'only show what would be copied')
    .option('--job <job>', 'instead of a path: a job that has ended')
    .option('--only-result', 'with --job: only its report or notebook')
    .option(
      '--schedule <schedule>',
      'instead of a path: the last good result of a schedule, from now on',
    )
    .addOption(
      new Option('--framework <name>', 'run it as an app of this framework').choices(
        FRAMEWORKS.filter((name) => name !== 'command'),
      ),
    )
    .addOption(
      new Option(
        '--command <command>',
        'run the folder as an app with this command, which listens on 127.0.0.1 and $PORT',
      ).conflicts('framework'),
    )
    .option(
      '--live <path>',
      "a file or folder that the app uses in your project instead of a copy, relative to the app's folder (repeatable)",
      oneMore,
    )
    .option('--no-live', 'copy everything')
    .option('--secret <name>', 'a secret that the app gets (repeatable)', oneMore)
    .option('--no-secret', 'give the app no secret')
    .option('--python <id>', 'the Python of the app, an id from "atelier versions"')
    .option('--r <id>', 'the R of the app, an id from "atelier versions"')
  return withResources(command, 'app').action((path: string | undefined, options: PublishOptions) =>
    publish(context, path, options),
  )
}
