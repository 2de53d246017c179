import type { LogicalType, SchemaElement, SchemaTree, TimeUnit } from 'hyparquet'
import { isListLike, isMapLike } from 'hyparquet/src/schema.js'
import type { ArrowType, TypedElement } from './arrow-types.ts'
import {
  formatDay,
  formatDuration,
  formatInterval,
  formatMoment,
  formatPeriod,
  formatTime,
  withPoint,
} from './time-values.ts'

const DIGITS: Readonly<Record<TimeUnit, number>> = { MILLIS: 3, MICROS: 6, NANOS: 9 }
/** The types that old writers state in the field `converted_type` alone. */
const OLD_TYPES: Readonly<Record<string, LogicalType>> = {
  DATE: { type: 'DATE' },
  INTERVAL: { type: 'INTERVAL' },
  JSON: { type: 'JSON' },
  TIME_MICROS: { type: 'TIME', unit: 'MICROS', isAdjustedToUTC: true },
  TIME_MILLIS: { type: 'TIME', unit: 'MILLIS', isAdjustedToUTC: true },
  TIMESTAMP_MICROS: { type: 'TIMESTAMP', unit: 'MICROS', isAdjustedToUTC: true },
  TIMESTAMP_MILLIS: { type: 'TIMESTAMP', unit: 'MILLIS', isAdjustedToUTC: true },
  UTF8: { type: 'STRING' },
}

/** Returns an element without the types that hyparquet would refuse, or round to a JavaScript number or date. */
export function asStored(element: SchemaElement): SchemaElement {
  const kind = logicalType(element)?.type ?? ''
  if (!['DECIMAL', 'DATE', 'INTERVAL', 'JSON', 'TIME', 'TIMESTAMP'].includes(kind)) return element
  const { converted_type: _old, logical_type: _new, ...stored } = element
  return stored
}

export function typeName(tree: SchemaTree): string {
  if (isListLike(tree)) return 'list'
  if (isMapLike(tree)) return 'map'
  if (tree.children.length > 0) return 'struct'
  const type = logicalType(tree.element)
  if (type?.type === 'DECIMAL') return `decimal(${type.precision}, ${type.scale})`
  if (type?.type === 'PERIOD') return `period(${type.frequency})`
  if (type?.type === 'INTEGER') return `${type.isSigned ? '' : 'u'}int${type.bitWidth}`
  if (type?.type === 'TIMESTAMP' && type.isAdjustedToUTC) return 'timestamp, UTC'
  return (type?.type ?? tree.element.type ?? '').toLowerCase().replace(/.*byte_array/, 'binary')
}

/** Formats a value that was read with `asStored`, with all its digits. */
export function formatValue(value: unknown, tree: SchemaTree | undefined): string | null {
  if (value === null || value === undefined) return null
  if (typeof value !== 'object' || value instanceof Uint8Array)
    return formatLeaf(value, tree?.element)
  const inner = (part: unknown, of: SchemaTree | undefined) =>
    typeof part === 'string' ? JSON.stringify(part) : (formatValue(part, of) ?? 'null')
  const repeated = tree?.children[0]
  if (Array.isArray(value) || ArrayBuffer.isView(value)) {
    const item = tree && isListLike(tree) ? (repeated?.children[0] ?? repeated) : tree
    return `[${Array.from(value as ArrayLike<unknown>, (part) => inner(part, item)).join(', ')}]`
  }
  const fields = Object.entries(value).map(([name, part]) => {
    const field =
      tree && isMapLike(tree)
        ? repeated?.children[1]
        : tree?.children.find(({ element }) => element.name === name)
    return `${name}: ${inner(part, field)}`
  })
  return `{${fields.join(', ')}}`
}

function logicalType(element: TypedElement): LogicalType | ArrowType | undefined {
  if (element.arrowType !== undefined) return element.arrowType
  const { logical_type: type, converted_type: old = '', precision = 0, scale = 0 } = element
  if (type !== undefined) return type
  if (element.type === 'INT96') return { type: 'TIMESTAMP', unit: 'NANOS', isAdjustedToUTC: false }
  return old === 'DECIMAL' ? { type: 'DECIMAL', precision, scale } : OLD_TYPES[old]
}

function formatLeaf(value: unknown, element: SchemaElement | undefined): string {
  const type = element && logicalType(element)
  switch (type?.type) {
    case 'DECIMAL':
      return withPoint(integerOf(value), type.scale)
    case 'DATE':
      return formatDay(integerOf(value))
    case 'TIME':
      return formatTime(integerOf(value), DIGITS[type.unit])
    case 'TIMESTAMP':
      return formatMoment(integerOf(value), DIGITS[type.unit])
    case 'DURATION':
      return formatDuration(integerOf(value), type.digits)
    case 'PERIOD':
      return formatPeriod(integerOf(value), type.frequency)
    case 'INTERVAL':
      return value instanceof Uint8Array ? formatInterval(value) : String(value)
    default:
      if (value instanceof Uint8Array) return formatBytes(value)
      return typeof value === 'number' && element?.type === 'FLOAT'
        ? formatFloat(value)
        : String(value)
  }
}

/** Bytes are a big-endian integer in two's complement. */
function integerOf(value: unknown): bigint {
  if (!(value instanceof Uint8Array)) return BigInt(String(value))
  return BigInt.asIntN(value.length * 8, BigInt(`0x0${hexOf(value)}`))
}

/** Returns the shortest number that is the same 32-bit float: 0.1 instead of 0.10000000149011612. */
function formatFloat(value: number): string {
  const shorter = [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits)))
  return String(shorter.find((each) => Math.fround(each) === value) ?? value)
}

/** Some writers store text without saying so. */
function formatBytes(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes)
  return /[^\P{Cc}\t\n\r]|\ufffd/u.test(text) ? `0x${hexOf(bytes)}` : text
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
}
