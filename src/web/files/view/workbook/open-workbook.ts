import { type RangedFile, UnreadableFile } from '../ranged-file.ts'
import { type DateSystem, numberFormat } from './cell-values.ts'
import { isTrue, readXml } from './read-xml.ts'
import { type Archive, openArchive } from './zip-archive.ts'

const MAX_SHEETS = 1000

/** What all sheets of an xlsx file share. Libraries for browsers need the whole file, and we load only the shown rows. */
export interface Workbook {
  readonly archive: Archive
  readonly sheets: readonly Sheet[]
  readonly dateSystem: DateSystem
  /** The number formats, by the index of a cell's style. */
  readonly formats: readonly (string | undefined)[]
  /** The path of the texts that cells refer to by index. */
  readonly stringsPath: string | undefined
}

export interface Sheet {
  readonly name: string
  readonly path: string
  readonly isHidden: boolean
}

interface Relation {
  readonly type: string
  readonly path: string
}

/** Reads the list of sheets and the number formats of an xlsx file. `limit` is that of each unpacked part, in bytes. */
export async function openWorkbook(file: RangedFile, limit?: number): Promise<Workbook> {
  const archive = await openArchive(file, limit)
  const main = pathOf(await relationsOf(archive, ''), 'officeDocument') ?? 'xl/workbook.xml'
  const relations = await relationsOf(archive, main)
  const sheets: Sheet[] = []
  let dateSystem: DateSystem = 1900
  await readXml(archive, main, {
    open(element, attribute) {
      if (element === 'fileVersion' && attribute('appName') === 'Calc') dateSystem = 1899
      if (element === 'workbookPr' && isTrue(attribute('date1904'))) dateSystem = 1904
      if (element !== 'sheet') return
      const path = relations.get(attribute('id') ?? '')?.path ?? ''
      const isHidden = (attribute('state') ?? 'visible') !== 'visible'
      sheets.push({ name: attribute('name') ?? '', path, isHidden })
    },
    isDone: () => sheets.length > MAX_SHEETS,
  })
  if (sheets.length === 0) throw new UnreadableFile('This file has no sheets.')
  if (sheets.length > MAX_SHEETS) {
    throw new UnreadableFile(`This workbook has more sheets than the limit of ${MAX_SHEETS}.`)
  }
  const styles = pathOf(relations, 'styles')
  const formats = styles === undefined ? [] : await readFormats(archive, styles)
  return { archive, sheets, dateSystem, formats, stringsPath: pathOf(relations, 'sharedStrings') }
}

/** Returns the files that a file of the archive refers to, by their ids. */
async function relationsOf(archive: Archive, path: string): Promise<ReadonlyMap<string, Relation>> {
  const folder = path.slice(0, path.lastIndexOf('/') + 1)
  const relations = new Map<string, Relation>()
  await readXml(archive, `${folder}_rels/${path.slice(folder.length)}.rels`, {
    open(element, attribute) {
      if (element !== 'Relationship') return
      const target = attribute('Target') ?? ''
      relations.set(attribute('Id') ?? '', {
        type: attribute('Type') ?? '',
        path: target.startsWith('/') ? target.slice(1) : folder + target,
      })
    },
  })
  return relations
}

function pathOf(relations: ReadonlyMap<string, Relation>, kind: string): string | undefined {
  return [...relations.values()].find(({ type }) => type.endsWith(`/${kind}`))?.path
}

async function readFormats(archive: Archive, path: string): Promise<Workbook['formats']> {
  const codes = new Map<number, string | undefined>()
  const formats: (string | undefined)[] = []
  let place: 'before' | 'within' | 'after' = 'before'
  await readXml(archive, path, {
    open(element, attribute) {
      const id = Number(attribute('numFmtId'))
      if (element === 'numFmt') codes.set(id, attribute('formatCode'))
      if (element === 'cellXfs') place = 'within'
      if (element === 'xf' && place === 'within') formats.push(numberFormat(id, codes.get(id)))
    },
    close(element) {
      if (element === 'cellXfs') place = 'after'
    },
    isDone: () => place === 'after',
  })
  return formats
}
