import { Command } from 'commander'
import { exampleConfig } from '../../../config/example.ts'
import { type ConfigKey, configKeys, namedTable, valueOf } from '../../../config/keys.ts'
import type { Config } from '../../../config.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { configFile, withConfig, type ConfigOptions } from '../../options/config-options.ts'
import { readConfig } from '../../options/read-config.ts'
import type { CliContext } from '../../context.ts'
import { describe, withJson, type JsonOption } from '../../describe.ts'
import { print } from '../../print.ts'

export function configCommand(context: CliContext): Command {
  const check = describe(withJson(withConfig(new Command('check'))), {
    summary: 'check the configuration and show the resulting values',
    description:
      'Checks the configuration without starting anything. If it is valid, the command prints all values with secrets hidden, then warnings, and last its verdict. If not, it lists the mistakes with file, line, key and allowed values, and exits with code 1.',
    examples: [
      ['atelier config check', 'before a restart or reload'],
      ['atelier config check --config new.toml', 'checks a file before you use it'],
      ['atelier config check --json', 'for programs'],
    ],
  }).action((options: ConfigOptions & JsonOption) => checkConfig(context, options))
  const example = describe(withJson(new Command('example')), {
    summary: 'print a configuration file with every key',
    description:
      'Prints a configuration file with every key, its default, its unit and a description, all commented out. With --json, it prints a list of the keys.',
    examples: [['atelier config example > atelier.toml', 'creates a file that you can edit']],
  }).action((options: JsonOption) => {
    const keys = configKeys().map(({ name, description, unit, right, ...rest }) => ({
      key: name,
      description,
      default: rest.standard ?? null,
      otherwise: rest.otherwise ?? null,
      unit: unit ?? null,
      right,
      secret: rest.secret ?? false,
      reloadable: rest.reloadable ?? false,
    }))
    print(context, options, { text: exampleConfig().trimEnd(), json: { keys } })
  })
  return new Command('config')
    .summary('check the configuration file, or print an example')
    .description('The configuration is one TOML file. Every key has a default.')
    .addCommand(check)
    .addCommand(example)
}

/**
 * Returns the value of a key with its name. For a named table, returns the values that are set, such as
 * `profiles.large.cpus`.
 */
function valuesOf(config: Config, key: ConfigKey): readonly (readonly [string, unknown])[] {
  const value = valueOf(config, key)
  if (!key.named) return [[key.name, value]]
  return Object.entries(value ?? {})
    .filter(([, each]) => each !== undefined)
    .map(([name, each]) => [`${namedTable(key.table, name)}.${key.key}`, each])
}

async function checkConfig(
  context: CliContext,
  options: ConfigOptions & JsonOption,
): Promise<void> {
  const config = readConfig(context, options)
  const file = configFile(context, options) ?? null
  const { configWarnings, isKnownHere } = await import('../../../config/warnings.ts')
  const warnings = await configWarnings(config, isKnownHere)
  const values = configKeys().flatMap((key) =>
    valuesOf(config, key).map(([name, value]) => ({
      name,
      value: key.secret && value !== undefined ? '(hidden)' : value,
      otherwise: key.otherwise,
    })),
  )
  const lines = values.map(({ name, value, otherwise }) =>
    value === undefined ? `# ${name}: ${otherwise}` : `${name} = ${JSON.stringify(value)}`,
  )
  const from = file ?? 'The configuration (without a file)'
  print(context, options, {
    text: [
      ...lines,
      ...warnings.map((warning) => `# Warning: ${warning}.`),
      `# ${from} is valid${warnings.length === 0 ? '' : `, with ${formatCount(warnings.length, 'warning')}`}.`,
    ].join('\n'),
    json: {
      file,
      warnings,
      config: Object.fromEntries(values.map(({ name, value }) => [name, value ?? null])),
    },
  })
}
