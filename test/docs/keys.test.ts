import { parse } from 'smol-toml'
import t from 'tap'
import { configKeys } from '../../src/config/keys.ts'
import { configSchema } from '../../src/config/schema.ts'
import { isTable, type Table } from '../../src/config/settings.ts'
import { blocksOf, codeOf, userPages, type Page } from './fixtures/pages.ts'

const keys = configKeys()

t.test('each configuration key on the pages exists', (t) => {
  const named = userPages().flatMap(({ file, text }) =>
    codeOf(text)
      .map((code) => code.split(' = ')[0] ?? '')
      .filter(isKeyLike)
      .map((name) => ({ file, name })),
  )
  t.ok(named.length > 100)
  for (const { file, name } of named) t.ok(isKnown(name), `${file}: ${name}`)
  t.end()
})

t.test('each configuration on the pages is valid', (t) => {
  const files = userPages().flatMap((page) =>
    configurationsOf(page).map((text) => ({ file: page.file, text })),
  )
  t.ok(files.length > 8)
  for (const { file, text } of files) {
    const config = { data: { directory: '/d' }, ...withSecrets(parse(text)) }
    t.same(configSchema.safeParse(config).error?.issues, undefined, `${file}: ${text}`)
  }
  t.end()
})

t.test('the check detects unknown keys', (t) => {
  t.ok(isKeyLike('server.prot') && !isKnown('server.prot'))
  t.ok(
    isKnown('limits."*".jobs') &&
      isKnown('launcher.clusters.<name>') &&
      isKnown('database.url_file'),
  )
  t.notOk(isKnown('limits.<user>.job') || isKnown('server.port_file'))
  t.notOk(isKeyLike('launcher.conf') || isKeyLike('people.md'))
  t.end()
})

/** Returns true if the code looks like a key of one of our tables, and not like a file name. */
function isKeyLike(code: string): boolean {
  const [table = '', ...rest] = partsOf(code)
  const isOurs = keys.some((key) => key.table.split('.')[0] === table)
  return (
    isOurs &&
    rest.length > 0 &&
    !/[\s/]|\.(?:atelier|conf|pem|pub|key|log|sock|md|ts|yaml)$/.test(code)
  )
}

/** Returns true for an existing key or table, and for the `_file` variant of a secret key. */
function isKnown(name: string): boolean {
  const parts = partsOf(name)
  return keys.some(({ table, key, named, secret }) => {
    const tables = [...table.split('.'), ...(named ? [parts[table.split('.').length]] : [])]
    const known = [tables, [...tables, key], ...(secret ? [[...tables, `${key}_file`]] : [])]
    return known.some((each) => each.join('\n') === parts.join('\n'))
  })
}

function partsOf(name: string): readonly string[] {
  return [...name.matchAll(/"([^"]*)"|[^.]+/g)].map(([part, quoted]) => quoted ?? part)
}

/** Returns the TOML blocks of a page, and the files that its shell blocks write, with their variables filled in. */
function configurationsOf({ text }: Page): readonly string[] {
  const blocks = blocksOf(text)
  const shell = blocks.filter(({ language }) => language === 'sh').map((block) => block.text)
  const values = new Map(
    [...shell.join('\n').matchAll(/^([A-Z_0-9]+)=(\S*)$/gm)].map(([, name = '', value = '']) => [
      name,
      value,
    ]),
  )
  const written = shell
    .flatMap((block) => [...block.matchAll(/(?:atelier|course)\.toml <<'?EOF'?\n(.*?)^EOF$/gms)])
    .map(([, file = '']) =>
      file.replaceAll(/\$([A-Z_0-9]+)/g, (_, name: string) => values.get(name) ?? ''),
    )
  return [
    ...blocks.filter(({ language }) => language === 'toml').map((block) => block.text),
    ...written,
  ]
}

/** Replaces the `_file` keys of secrets with example values, as if their files had been read. */
function withSecrets(config: Table): Table {
  for (const { table, key, secret, example } of keys) {
    const values = config[table]
    if (!secret || !isTable(values) || !(`${key}_file` in values)) continue
    delete values[`${key}_file`]
    values[key] = example
  }
  return config
}
