import { Parser } from 'saxen'
import { formatBytes } from '../../../../system/formats/format-usage.ts'
import { MIB, UnreadableFile } from '../ranged-file.ts'
import type { Archive } from './zip-archive.ts'

/** The parser searches an incomplete element again at each step. A cell of Excel has at most 32,767 characters. */
const MAX_ELEMENT_BYTES = 4 * MIB

/** Receives the elements of an XML file. Names have no prefix. */
export interface XmlReader {
  readonly open?: (name: string, attribute: (name: string) => string | undefined) => void
  /** `text` is what stands between the last opening tag and this closing tag. */
  readonly close?: (name: string, text: string) => void
  /** Returns true to skip the rest of the file. */
  readonly isDone?: () => boolean
}

/** Reads an XML file of an archive. Entities that the file defines are not expanded. */
export async function readXml(archive: Archive, path: string, reader: XmlReader): Promise<void> {
  const unpack = archive.get(path.toLowerCase())
  if (unpack === undefined)
    throw new UnreadableFile(`This file is not a whole xlsx workbook: ${path} is missing.`)
  const isDone = () => reader.isDone?.() === true
  let text = ''
  let pending = 0
  const parser = new Parser()
  parser.on('openTag', (name, attributes, decode) => {
    text = ''
    pending = 0
    if (isDone()) return
    reader.open?.(localName(name), (wanted) => {
      const found = Object.entries(attributes()).find(([each]) => localName(each) === wanted)
      return found && withoutEntities(found[1], decode)
    })
  })
  parser.on('text', (part, decode) => void (text += withoutEntities(part, decode)))
  parser.on('cdata', (part) => void (text += part))
  parser.on('closeTag', (name) => void (isDone() || reader.close?.(localName(name), text)))
  const decoder = new TextDecoder()
  for await (const bytes of unpack()) {
    if (pending > MAX_ELEMENT_BYTES) {
      const limit = formatBytes(MAX_ELEMENT_BYTES)
      throw new UnreadableFile(`${path} in this workbook has a value above the limit of ${limit}.`)
    }
    pending += bytes.length
    parser.write(decoder.decode(bytes, { stream: true }))
    if (isDone()) return
  }
  parser.end()
}

/** Returns whether an attribute has one of XML's two spellings of true. */
export function isTrue(value: string | undefined): boolean {
  return value === '1' || value === 'true'
}

/** saxen's own `decode` truncates characters beyond U+FFFF, such as emoji. */
function withoutEntities(text: string, decode: (text: string) => string): string {
  return text.replaceAll(/&(?:#(x[\da-f]+|\d+)|\w+);/gi, (entity, code: string | undefined) =>
    code === undefined ? decode(entity) : String.fromCodePoint(Number(`0${code}`)),
  )
}

function localName(name: string): string {
  return name.slice(name.indexOf(':') + 1)
}
