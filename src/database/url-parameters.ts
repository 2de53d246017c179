/** The parameters that `pg` or Atelier honours with any value. */
const HONOURED = new Set(
  (
    'host port user password connect_timeout target_session_attrs options application_name fallback_application_name ' +
    'ssl sslcert sslkey sslrootcert sslnegotiation uselibpqcompat ' +
    'statement_timeout lock_timeout idle_in_transaction_session_timeout query_timeout'
  ).split(' '),
)

/** The parameters of which only these values are honoured, or describe what happens anyway. */
const HONOURED_VALUES = new Map([
  ['sslmode', ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify']],
  ['channel_binding', ['disable', 'prefer']],
  ['gssencmode', ['disable', 'prefer']],
  ['load_balance_hosts', ['disable']],
  ['client_encoding', ['UTF8', 'utf8', 'UTF-8', 'utf-8']],
  ['keepalives', ['1']],
  ['sslcompression', ['0']],
  ['sslsni', ['1']],
])

const INSTEAD = new Map([
  ['hostaddr', 'Write the address as the host'],
  ['passfile', 'Name the file in PGPASSFILE, or put the whole URL into database.url_file'],
])

/**
 * Returns a message for each parameter of `database.url` that `pg` would ignore in silence. `database` is the database
 * that `pg` selects. The messages contain no values, which may be secret.
 */
export function parameterProblems(
  parameters: URLSearchParams,
  database: string,
): readonly string[] {
  return [...parameters].flatMap(([name, value]) => {
    const problem = value === '' ? undefined : problemOf(name, value, database)
    return problem === undefined ? [] : [`database.url: ${problem}`]
  })
}

function problemOf(name: string, value: string, database: string): string | undefined {
  // Honouring it would move an installation to another database than the one that has its data.
  if (name === 'dbname') {
    if (value === database) return undefined
    return `the parameter dbname differs from the database that the rest of the URL selects ("${database}"). Remove it, and write the name as the path: postgres://host/NAME`
  }
  const values = HONOURED_VALUES.get(name)
  if (HONOURED.has(name) || values?.includes(value)) return undefined
  if (values)
    return `Atelier supports the parameter ${name} only with these values: ${values.join(', ')}`
  return `Atelier does not support the parameter ${name}. ${INSTEAD.get(name) ?? 'Remove it'}`
}
