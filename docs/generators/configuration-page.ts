import { stringify } from 'smol-toml'
import { configKeys, configTables, type ConfigKey } from '../../src/config/keys.ts'
import { namedTable } from '../../src/config/named-tables.ts'

const INTRODUCTION = `# Configuration

<!-- Generated from the schema in src/config/ by: npm run docs -->

Atelier reads one TOML file in UTF-8: the file that \`--config\` or \`ATELIER_CONFIG\` names, else \`/etc/atelier/atelier.toml\`. Write only the keys that you
want to change. \`--set key=value\` overrides the file.

\`\`\`sh
atelier config check                    # lists the mistakes with their lines; run it before a reload or restart
systemctl reload atelier                # applies the keys marked "reload"
systemctl restart atelier               # applies all keys; sessions keep running
atelier config example > atelier.toml   # creates a file with every key, commented out
\`\`\`

You can keep a secret in a separate file: set \`url_file = "/etc/atelier/database-url"\` instead of \`url\`. Other users must not be able to read
that file.`

/** Returns the page docs/reference/configuration.md, with the description, valid values and default of every key, and when a change applies. */
export function configurationPage(): string {
  const tables = configTables().map((table) => {
    const keys = configKeys().filter((key) => key.table === table)
    const named = keys.some((key) => key.named)
    return [
      `## ${named ? `${table}.<name>` : table}`.replaceAll('<', String.raw`\<`),
      ...(named ? [escaped(namedTable(table).introduction)] : []),
      ...keys.map(section),
    ].join('\n\n')
  })
  return `${[INTRODUCTION, ...tables].join('\n\n')}\n`
}

function section(key: ConfigKey): string {
  const facts = [
    `Must be ${key.right}.`,
    defaultOf(key),
    key.secret && `Secret: \`${key.key}_file\` can name a file that contains the value.`,
    key.reloadable ? 'Applied on **reload**.' : 'Applied on restart.',
  ]
  const list = facts.filter((fact) => typeof fact === 'string').map((fact) => `- ${fact}`)
  return escaped([`### \`${key.name}\``, key.description, list.join('\n')].join('\n\n'))
}

function defaultOf({ key, otherwise, standard, example }: ConfigKey): string {
  const line = (value: unknown) => `\`${stringify({ [key]: value }).trim()}\``
  if (otherwise === undefined) return `Default: ${line(standard)}.`
  return `Default: ${otherwise}. Example: ${line(example)}.`
}

/** Escapes `*` and `<` outside of code for Markdown. */
function escaped(text: string): string {
  return text.replaceAll(/`[^`]*`|\*\*reload\*\*|[*<]/g, (found) =>
    found.length > 1 ? found : `\\${found}`,
  )
}
