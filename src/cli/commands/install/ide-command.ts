import { Argument, Command } from 'commander'
import type { IdeStatus } from '../../../ides/ide.ts'
import { dataPaths } from '../../../config.ts'
import { createLog } from '../../../log.ts'
import { IDE_NAMES, type BuiltInIde } from '../../../config/ide-names.ts'
import { withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { withOwnUmask } from '../../own-umask.ts'
import { print, textTable } from '../../print.ts'
import { ideEnvironmentCommand } from './ide-environment-command.ts'
import { ideFileCommands } from './ide-file-commands.ts'

type InstallingOptions = ConfigOptions & JsonOption & { readonly missing?: boolean }

export function ideCommand(context: CliContext): Command {
  const list = describe(withJson(withConfig(new Command('list'))), {
    summary: 'show the IDEs and their versions',
    description:
      'Shows each IDE with its version. For a missing or broken IDE, it shows the command that installs it. Atelier need not be running.',
    examples: [['atelier ide list', 'as a table']],
  }).action((options: ConfigOptions & JsonOption) => listIdes(context, options))
  const install = describe(withJson(withConfig(new Command('install'))), {
    summary: 'install IDEs',
    description:
      'Installs IDEs, or updates them to the versions that this release of Atelier was tested with. It starts each new build and uses it once. If that or the installation fails, the installed version stays. Running sessions keep the version they have. Jupyter gets the packages in ides.jupyter_packages, and VS Code the extensions in ides.vscode_extensions. "atelier start" installs missing IDEs automatically.',
    examples: [
      ['atelier ide install vscode', 'VS Code (code-server)'],
      ['atelier ide install rstudio', 'RStudio, and R if no suitable one is installed'],
      ['atelier ide install jupyterlab jupyter-notebook', 'two IDEs'],
      ['atelier ide install --missing jupyterlab', 'for scripts: does not update an installed IDE'],
    ],
  })
    .addArgument(new Argument('<ide...>', 'the IDEs to install').choices(IDE_NAMES))
    .option('--missing', 'install only missing and broken IDEs, and do not update others')
    .action((names: BuiltInIde[], options: InstallingOptions) =>
      installIdes(context, names, options),
    )
  const rollback = describe(withJson(withConfig(new Command('rollback'))), {
    summary: 'return to the previous build of an IDE',
    description:
      'Gives new sessions on this server the build that was current before the last installation. Running sessions keep the version they have. A second rollback undoes the first. JupyterLab and Jupyter Notebook have one build.',
    examples: [['atelier ide rollback jupyterlab', 'after an update that broke an extension']],
  })
    .addArgument(new Argument('<ide>', 'the IDE').choices(IDE_NAMES))
    .action((name: BuiltInIde, options: ConfigOptions & JsonOption) =>
      rollBackIde(context, name, options),
    )
  const ide = new Command('ide')
    .summary('list, install, roll back and pack IDEs')
    .description('Commands for the IDEs that sessions run, and for their Python environments.')
  const installers = [install, rollback].map((command) => withOwnUmask(command, context))
  const others = [...ideFileCommands(context), ideEnvironmentCommand(context)]
  for (const command of [list, ...installers, ...others]) ide.addCommand(command)
  return ide
}

async function listIdes(context: CliContext, options: ConfigOptions & JsonOption): Promise<void> {
  const items = await statuses(context, options)
  const rows = items.map(({ name, title, state, version, message, mend }) => [
    name,
    title,
    state,
    version ?? (mend === null ? (message ?? '') : `fix: ${mend}`),
  ])
  const problems = items
    .filter(({ state, message }) => state !== 'missing' && message !== null)
    .map(({ title, message }) => `${title}: ${message}`)
  const text = [textTable(['IDE', 'NAME', 'STATE', 'VERSION'], rows), ...problems].join('\n')
  print(context, options, { text, json: { items } })
}

async function installIdes(
  context: CliContext,
  names: readonly BuiltInIde[],
  options: InstallingOptions,
): Promise<void> {
  const { installNamed } = await import('../../../supervisor/install-missing.ts')
  const ok = await installNamed(names, {
    config: readConfig(context, options),
    log: createLog('error', 'ide install'),
    root: context.account.root,
    environment: context.environment,
    signal: context.stopSignal(),
    update: options.missing !== true,
    // With --json, standard output is for the result only.
    terminal: options.json ? { write: () => true } : context.stdout,
    ...(options.json && { warn: (text: string) => void context.stderr.write(`${text}\n`) }),
  })
  if (options.json) {
    const items = await statuses(context, options)
    print(context, options, {
      text: '',
      json: { items: items.filter((ide) => names.includes(ide.name)) },
    })
  }
  if (!ok) throw new CommandFailure('INSTALL_FAILED', 'Some IDEs could not be installed.')
}

async function rollBackIde(
  context: CliContext,
  name: BuiltInIde,
  options: ConfigOptions & JsonOption,
): Promise<void> {
  const { rollBack } = await import('../../../ides/install/roll-back.ts')
  const outcome = await rollBack(dataPaths(readConfig(context, options)).ides, name)
  if ('refusal' in outcome) throw new CommandFailure('INSTALL_FAILED', outcome.refusal)
  const { from, to } = outcome
  const change =
    from === to
      ? `. Both builds have version ${to}, but their other packages may differ`
      : `: version ${to} instead of ${from}`
  const text = `New sessions get the previous build of ${name}${change}.`
  print(context, options, { text, json: { name, from, to } })
}

async function statuses(
  context: CliContext,
  options: ConfigOptions,
): Promise<readonly IdeStatus[]> {
  const { configuredIdes } = await import('../../../ides/ides.ts')
  return configuredIdes(readConfig(context, options), createLog('silent', 'ide')).list()
}
