// The values of a sweep, and how each job gets its own. Pages, the command line and the API share these rules.
import { AtelierError } from '../../errors.ts'
import { formatLargeCount } from '../../system/formats/format-count.ts'
import { hasDocument } from '../requests/job-result.ts'
import type { JobRequest, SweepRow } from '../workbench-job.ts'

export const MAX_SWEEP_ROWS = 10_000
export const VALUE_NAME = /^[A-Za-z_.][\w.-]{0,99}$/

/** `${name}` belongs to a shell. */
const PLACEHOLDER = /(?<!\$)\{([A-Za-z_.][\w.-]*)\}/g
/** A value of a list, in which brackets and quotes may enclose commas. */
const LIST_ITEM = /(?:"[^"]*"|\[(?:[^[\]]|\[[^[\]]*\])*\]|\{[^{}]*\}|[^,])+/g

/** Each row has one value for each name. */
export interface SweepTable {
  readonly names: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

type Inputs = Pick<JobRequest, 'args' | 'environment'>

/** Returns all combinations of lists such as `alpha=0.1,0.5` and `seed=1..10`. Throws BAD_REQUEST. */
export function combineLists(
  lists: readonly string[],
  start: SweepTable = { names: [], rows: [[]] },
): SweepTable {
  return lists.map(parseList).reduce(({ names, rows }, { name, values }) => {
    requireSize(rows.length * values.length)
    return {
      names: [...names, name],
      rows: rows.flatMap((row) => values.map((value) => [...row, value])),
    }
  }, start)
}

/** Throws BAD_REQUEST unless a table has valid names, and complete rows. */
export function checkTable({ names, rows }: SweepTable): void {
  const invalid = names.find((name) => !VALUE_NAME.test(name))
  if (invalid !== undefined)
    throw refusal(
      `“${invalid}” is no name for a value. Use letters, digits and _, and begin with a letter.`,
    )
  const repeated = names.find((name, index) => names.indexOf(name) !== index)
  if (repeated !== undefined) throw refusal(`${repeated} has values twice. Put them into one list.`)
  if (names.length === 0 || rows.length === 0) throw refusal('it has no values.')
  requireSize(rows.length)
  const uneven = rows.findIndex((row) => row.length !== names.length)
  if (uneven >= 0)
    throw refusal(`row ${uneven + 1} must have one value for each of ${names.join(', ')}.`)
}

/**
 * Returns the arguments and variables of the job with these values. A value replaces its `{name}` there. Otherwise it follows
 * the arguments, for a notebook or report as a parameter. Throws BAD_REQUEST if a value would probably miss its place.
 */
export function fillValues(
  request: Inputs & Pick<JobRequest, 'kind'>,
  values: SweepRow['values'],
): Inputs {
  const { kind, args, environment } = request
  const byName = new Map(values)
  const placeholders = [...args, ...Object.values(environment)].flatMap((text) =>
    [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name),
  )
  const unplaced = values.filter(([name]) => !placeholders.includes(name))
  const unknown = placeholders.find((name) => !byName.has(name))
  if (unplaced[0] !== undefined && unknown !== undefined)
    throw refusal(
      `it has no value for {${unknown}}, and ${unplaced[0][0]} has no place. Write {${unplaced[0][0]}} where it belongs.`,
    )
  const [fixed] = unplaced.find(([name]) => args.some((word) => word.startsWith(`${name}=`))) ?? []
  if (fixed !== undefined)
    throw refusal(
      `${fixed} is also a fixed parameter. Remove one of the two. Write a range without braces: ${fixed}=1..10.`,
    )
  const fill = (text: string) =>
    text.replaceAll(PLACEHOLDER, (placeholder, name: string) => byName.get(name) ?? placeholder)
  return {
    args: [
      ...args.map(fill),
      ...unplaced.map(([name, value]) => (hasDocument(kind) ? `${name}=${value}` : value)),
    ],
    environment: Object.fromEntries(
      Object.entries(environment).map(([name, text]) => [name, fill(text)]),
    ),
  }
}

/** Returns the part of a result's file name that tells its values, such as `alpha=0.1,seed=3`. */
export function resultLabel(values: SweepRow['values']): string {
  const parts = values.map(([name, value]) => `${name}=${value.replaceAll(/[^\w.+-]+/g, '_')}`)
  return parts.join(',').slice(0, 100)
}

function parseList(text: string): { readonly name: string; readonly values: readonly string[] } {
  const [, name, list] = /^([^=]+)=(.+)$/s.exec(text.trim()) ?? []
  if (name === undefined || list === undefined)
    throw refusal(`write “${text}” as a name with its values, such as alpha=0.1,0.5 or seed=1..10.`)
  const items = list.match(LIST_ITEM)?.map((item) => item.trim()) ?? []
  if (items.includes('') || items.join(',').replaceAll(/\s/g, '') !== list.replaceAll(/\s/g, ''))
    throw refusal(`the list of ${name} has an empty value. Remove a comma.`)
  return { name: name.trim(), values: items.flatMap(expandItem) }
}

function expandItem(item: string): readonly string[] {
  const [, from, to] = /^(-?\d{1,15})\.\.(-?\d{1,15})$/.exec(item) ?? []
  if (from === undefined || to === undefined) {
    if (/^-?[\d.]*\d\.{2,}-?\d[\d.]*$/.test(item))
      throw refusal(
        `${item} is no range. A range has two whole numbers, such as 1..10. List other values with commas.`,
      )
    return [item.replace(/^"([^"]*)"$/, '$1')]
  }
  const [first, last] = [Number(from), Number(to)]
  const length = Math.abs(last - first) + 1
  requireSize(length)
  // As in bash, 01..12 keeps its zeros.
  const width = [from, to].some((end) => /^0\d/.test(end)) ? Math.max(from.length, to.length) : 0
  return Array.from({ length }, (_, step) =>
    String(first + step * Math.sign(last - first)).padStart(width, '0'),
  )
}

function requireSize(rows: number): void {
  if (rows > MAX_SWEEP_ROWS)
    throw refusal(
      `it would have more than ${formatLargeCount(MAX_SWEEP_ROWS, 'job')}. Use fewer values.`,
    )
}

function refusal(message: string): AtelierError {
  return new AtelierError('BAD_REQUEST', `sweep: ${message}`)
}
