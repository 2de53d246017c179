/** Statements that break nodes of the previous version while they still run, each with the reason. */
const BREAKING: readonly (readonly [pattern: RegExp, why: string])[] = [
  [/\bdrop (table|column|view|function|schema|type|sequence)\b/, 'old nodes may still use it'],
  [/\brename\b/, 'old nodes use the old name'],
  [/\balter (column )?\S+ (set data )?type\b/, 'old nodes read and write the old type'],
  [/\bset not null\b/, 'old nodes may not set the column'],
  [
    /\badd column\b(?=.*\bnot null\b)(?!.*\b(default|generated)\b)/,
    'old nodes do not set the column',
  ],
  [/^ ?truncate\b|\bdelete from\b/, 'old nodes may still need the rows'],
]
const DROPPED = /\bdrop constraint (?:if exists )?(\S+)/g

/**
 * Returns the statements of a migration that break nodes of the previous version, each with the reason. A migration may
 * drop a constraint if it adds one with the same name.
 */
export function breakingStatements(sql: string): readonly string[] {
  const plain = sql
    .replace(/--.*$/gm, '')
    // Function bodies do not change the schema.
    .replace(/\$\$.*?\$\$/gs, "''")
    .replace(/\s+/g, ' ')
    .toLowerCase()
  const changes = plain.split(';').flatMap(clauses)
  const broken = changes.flatMap((change) =>
    BREAKING.filter(([pattern]) => pattern.test(change)).map(
      ([, why]) => `${change.trim()}: ${why}`,
    ),
  )
  const lost = [...plain.matchAll(DROPPED)]
    .map(([, name = '']) => name.replace(/[,;]$/, ''))
    .filter((name) => !plain.includes(`add constraint ${name} `))
    .map((name) => `drop constraint ${name}: the migration does not add it again`)
  return [...broken, ...lost]
}

/** Splits a statement at its top-level commas. */
function clauses(statement: string): readonly string[] {
  let depth = 0
  const found = ['']
  for (const char of statement) {
    if (char === '(') depth++
    if (char === ')') depth--
    if (char === ',' && depth === 0) found.push('')
    else found.push((found.pop() ?? '') + char)
  }
  return found
}
