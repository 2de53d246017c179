import { resolve } from 'node:path'
import { Argument, Command } from 'commander'
import { dataPaths } from '../../../config.ts'
import { type BuiltInIde, IDE_NAMES } from '../../../config/ide-names.ts'
import type { Description } from '../../../ides/install/ide-file.ts'
import { createLog } from '../../../log.ts'
import { type ConfigOptions, withConfig } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, withJson } from '../../describe.ts'
import { CommandFailure, describeError } from '../../failure.ts'
import { withOwnUmask } from '../../own-umask.ts'
import { print } from '../../print.ts'

type Options = ConfigOptions & JsonOption

/** `atelier ide pack` and `atelier ide unpack` */
export function ideFileCommands(context: CliContext): readonly Command[] {
  const pack = describe(withJson(withConfig(new Command('pack'))), {
    summary: 'write the installed IDEs into a file',
    description:
      'Writes the IDEs that Atelier has installed on this server into one file, with the extensions of VS Code. "atelier ide unpack" installs that file on other servers, which then need no internet access.',
    examples: [
      ['atelier ide pack /srv/ides.tar', 'all IDEs'],
      ['atelier ide pack jupyter.tar.gz jupyterlab', 'one IDE, compressed'],
    ],
  })
    .argument('<file>', 'the file to write')
    .addArgument(new Argument('[ide...]', 'the IDEs to pack (default: all)').choices(IDE_NAMES))
    .action((file: string, ides: BuiltInIde[], options: Options) =>
      packInto(context, resolve(file), ides, options),
    )
  const unpack = describe(withJson(withConfig(new Command('unpack'))), {
    summary: 'install the IDEs of a file',
    description:
      'Installs the IDEs of a file that "atelier ide pack" has written, without any download. It refuses a server on which they cannot run, and tries each IDE before sessions get any of them. Running sessions keep the version they have. The file contains programs, so use only one that you trust.',
    examples: [['atelier ide unpack /srv/ides.tar', 'on a server without internet access']],
  })
    .argument('<file>', 'the file to install')
    .action((file: string, options: Options) => unpackFrom(context, resolve(file), options))
  return [pack, withOwnUmask(unpack, context)]
}

async function packInto(
  context: CliContext,
  file: string,
  ides: readonly BuiltInIde[],
  options: Options,
): Promise<void> {
  const { packIdes } = await import('../../../ides/install/pack-ides.ts')
  const directory = dataPaths(readConfig(context, options)).ides
  if (!options.json) context.stdout.write('Packing\n')
  const packed = await packIdes({ directory, file, ides, signal: context.stopSignal() })
  const text = `${file} has ${await titlesOf(packed)}.`
  print(context, options, { text, json: { file, ...packed } })
}

async function unpackFrom(context: CliContext, file: string, options: Options): Promise<void> {
  const { unpackIdes } = await import('../../../ides/install/unpack-ides.ts')
  const { InstallError } = await import('../../../ides/install/error.ts')
  const { installSettings } = await import('../../../supervisor/install-missing.ts')
  const unpacked = await unpackIdes(file, {
    ...installSettings(readConfig(context, options)),
    log: createLog('error', 'ide unpack'),
    root: context.account.root,
    environment: context.environment,
    signal: context.stopSignal(),
    report: ({ step }) => void (options.json || context.stdout.write(`${step}\n`)),
    warn: (text) => void context.stderr.write(`${text}\n`),
  }).catch((cause: unknown) => {
    const fix = cause instanceof InstallError ? ` ${cause.mend}` : ''
    throw new CommandFailure('INSTALL_FAILED', describeError(cause) + fix, { cause })
  })
  const text = `New sessions get ${await titlesOf(unpacked)} from ${file}.`
  print(context, options, { text, json: { file, ...unpacked } })
}

async function titlesOf({ parts }: Description): Promise<string> {
  const { PART_TITLES } = await import('../../../ides/install/ide-file.ts')
  return new Intl.ListFormat('en-GB').format(parts.map(({ name }) => PART_TITLES[name]))
}
