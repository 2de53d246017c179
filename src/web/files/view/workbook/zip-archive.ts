import { Inflate } from 'fflate'
import { formatBytes } from '../../../../system/formats/format-usage.ts'
import { MIB, type RangedFile, UnreadableFile } from '../ranged-file.ts'

/** The limit counts the bytes that really come out, because an archive can state any size. */
const MAX_UNPACKED_BYTES = 64 * MIB
/** Deflate expands data at most about 1,000 times, so a step gives at most 4 MiB. */
const STEP_BYTES = 4096
const END_RECORD = 0x06054b50
const ENTRY_RECORD = 0x02014b50
const END_BYTES = 22
const MAX_COMMENT_BYTES = 0xffff
/** In place of a size or an offset, this value refers to the extra field of ZIP64. */
const IN_ZIP64 = 0xffffffff

/** The files of a ZIP archive by their names in lower case. Each is unpacked step by step, only as far as it is read. */
export type Archive = ReadonlyMap<string, () => AsyncIterable<Uint8Array>>

interface Entry {
  readonly name: string
  readonly isPacked: boolean
  readonly packedBytes: number
  readonly offset: number
}

/** Reads the directory of a ZIP archive. fflate's own readers need the whole archive, and have no limit. */
export async function openArchive(file: RangedFile, limit = MAX_UNPACKED_BYTES): Promise<Archive> {
  const tail = await viewAt(file, Math.max(0, file.size - END_BYTES - MAX_COMMENT_BYTES), file.size)
  let end = tail.byteLength - END_BYTES
  while (end >= 0 && tail.getUint32(end, true) !== END_RECORD) end -= 1
  if (end < 0) {
    throw new UnreadableFile(
      'This file is not an xlsx workbook. It may be incomplete, have a password, or be in the old format xls.',
    )
  }
  let from = tail.getUint32(end + 16, true)
  if (from === IN_ZIP64) {
    const record = Number(tail.getBigUint64(end - 12, true))
    from = Number((await viewAt(file, record + 48, record + 56)).getBigUint64(0, true))
  }
  const entries = entriesOf(await viewAt(file, from, file.size))
  return new Map(
    entries.map((entry) => [entry.name.toLowerCase(), () => unpack(file, entry, limit)]),
  )
}

function entriesOf(directory: DataView): readonly Entry[] {
  const entries: Entry[] = []
  for (let at = 0; directory.getUint32(at, true) === ENTRY_RECORD;) {
    const short = (offset: number) => directory.getUint16(at + offset, true)
    const extras = 46 + short(28)
    let zip64 = extras
    while (zip64 < extras + short(30) && short(zip64) !== 1) zip64 += 4 + short(zip64 + 2)
    const [, packedBytes = 0, offset = 0] = [24, 20, 42].map((field) => {
      const value = directory.getUint32(at + field, true)
      if (value !== IN_ZIP64) return value
      zip64 += 8
      return Number(directory.getBigUint64(at + zip64 - 4, true))
    })
    const name = new TextDecoder().decode(new Uint8Array(directory.buffer, at + 46, short(28)))
    entries.push({ name, isPacked: short(10) !== 0, packedBytes, offset })
    at += extras + short(30) + short(32)
  }
  return entries
}

async function* unpack(file: RangedFile, entry: Entry, limit: number): AsyncIterable<Uint8Array> {
  const header = await viewAt(file, entry.offset, entry.offset + 30)
  const from = entry.offset + 30 + header.getUint16(26, true) + header.getUint16(28, true)
  const to = from + entry.packedBytes
  const ready: Uint8Array[] = []
  const inflate = new Inflate((bytes) => void ready.push(bytes))
  let unpacked = 0
  for (let at = from; at < to; at += STEP_BYTES) {
    const step = await file.read(at, Math.min(at + STEP_BYTES, to))
    if (entry.isPacked) inflate.push(step, at + STEP_BYTES >= to)
    else ready.push(step)
    for (const bytes of ready.splice(0)) {
      unpacked += bytes.length
      if (unpacked > limit) {
        throw new UnreadableFile(
          `${entry.name} in this workbook unpacks to more than the limit of ${formatBytes(limit)}.`,
        )
      }
      yield bytes
    }
  }
}

async function viewAt(file: RangedFile, from: number, to: number): Promise<DataView> {
  return new DataView((await file.read(from, to)).buffer)
}
