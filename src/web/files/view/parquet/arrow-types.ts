import { type Field, tableFromIPC, Type } from '@uwdata/flechette'
import type { FileMetaData, SchemaElement } from 'hyparquet'

/** A type that Parquet lacks. Writers store its values as integers, and name it in the Arrow schema of the file. */
export type ArrowType =
  | { readonly type: 'DURATION'; readonly digits: number }
  | { readonly type: 'PERIOD'; readonly frequency: string }

export type TypedElement = SchemaElement & { readonly arrowType?: ArrowType }

/** Returns the schema of a file, with the types that only its Arrow schema has. */
export function withArrowTypes({
  schema,
  key_value_metadata: entries,
}: FileMetaData): TypedElement[] {
  const types = arrowLeaves(entries?.find(({ key }) => key === 'ARROW:schema')?.value)
  // Both schemas have their leaves in the same order.
  const leaves = schema.filter(({ type }) => type !== undefined)
  if (leaves.length !== types.length) return schema
  const typeOf = new Map(leaves.map((leaf, n) => [leaf, types[n]]))
  return schema.map((element) => {
    const arrowType = typeOf.get(element)
    return arrowType && element.type === 'INT64' ? { ...element, arrowType } : element
  })
}

function arrowLeaves(base64 = ''): readonly (ArrowType | undefined)[] {
  try {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))
    return tableFromIPC(bytes).schema.fields.flatMap(leavesOf)
  } catch {
    // The values are readable without this schema.
    return []
  }
}

function leavesOf({ type, metadata }: Field): readonly (ArrowType | undefined)[] {
  if ('children' in type) return type.children.flatMap(leavesOf)
  if (type.typeId === Type.Duration) return [{ type: 'DURATION', digits: 3 * type.unit }]
  if (metadata?.get('ARROW:extension:name') !== 'pandas.period') return [undefined]
  const { freq } = JSON.parse(metadata.get('ARROW:extension:metadata') ?? '') as { freq: unknown }
  return [{ type: 'PERIOD', frequency: String(freq) }]
}
