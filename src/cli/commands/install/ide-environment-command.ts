import { resolve } from 'node:path'
import { Command } from 'commander'
import type { Rebuild } from '../../../environments/python/rebuild-venv.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, withJson } from '../../describe.ts'
import { CommandFailure, describeError } from '../../failure.ts'
import { print } from '../../print.ts'

type Options = JsonOption & Pick<Rebuild, 'python' | 'newest' | 'without'>

export function ideEnvironmentCommand(context: CliContext): Command {
  return describe(withJson(new Command('rebuild-environment')), {
    summary: 'rebuild a Python environment of yours with the same packages',
    description:
      'Builds a virtual environment again after its Python has been upgraded or removed. If that fails, nothing changes. Otherwise the old environment stays beside the new one.',
    examples: [['atelier ide rebuild-environment thesis/.venv', 'with the same versions']],
  })
    .argument('<folder>', 'the environment')
    .option('--python <program>', 'the Python to use (default: the successor of the old one)')
    .option('--newest', 'install the newest versions of the packages')
    .option('--without <package...>', 'leave out these packages')
    .action((folder: string, options: Options) => rebuild(context, resolve(folder), options))
}

async function rebuild(context: CliContext, folder: string, options: Options): Promise<void> {
  const { rebuildVenv } = await import('../../../environments/python/rebuild-venv.ts')
  const rebuilt = await rebuildVenv({
    ...options,
    folder,
    environment: context.environment,
    signal: context.stopSignal(),
    onLine: (line) => void context.stderr.write(`${line}\n`),
  }).catch((cause: unknown) => {
    throw new CommandFailure('INSTALL_FAILED', describeError(cause), { cause })
  })
  const { path, python, previous } = rebuilt
  const kept = previous === null ? '' : `\nIf all works, you can delete the old one: ${previous}`
  const text = `${path} has the packages, with Python ${python}. Restart the kernels that use it.${kept}`
  print(context, options, { text, json: rebuilt })
}
