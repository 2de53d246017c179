import { type Command, Option } from 'commander'
import { parseNames } from '../../api/publications/publication-words.ts'

/** Adds the options of `ReaderOptions`. Each replaces all readers. */
export function withReaders(command: Command): Command {
  const more = (text: string, before: readonly string[] = []) => [...before, ...parseNames(text)]
  return command
    .option(
      '--to <readers>',
      'all readers of the publication, such as ada,@finance,team:survey',
      more,
    )
    .addOption(
      new Option('--everybody', 'let everybody who is signed in open the publication').conflicts(
        'to',
      ),
    )
    .addOption(
      new Option('--private', 'let only you open the publication').conflicts(['to', 'everybody']),
    )
}

export function withCode(command: Command): Command {
  return command
    .option('--code', 'publish a notebook with its code, so that readers can copy it')
    .option('--no-code', 'publish a notebook without its code, as a new publication does')
}
