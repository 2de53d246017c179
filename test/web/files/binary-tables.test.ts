import { readFileSync } from 'node:fs'
import { strFromU8, strToU8, unzipSync, zipSync } from 'fflate'
import t from 'tap'
import { readParquet } from '../../../src/web/files/view/parquet/read-parquet.ts'
import { MIB, openRanged, type RangedFile } from '../../../src/web/files/view/ranged-file.ts'
import { formatNumber, numberFormat } from '../../../src/web/files/view/workbook/cell-values.ts'
import { openWorkbook } from '../../../src/web/files/view/workbook/open-workbook.ts'
import { readSheet } from '../../../src/web/files/view/workbook/read-sheet.ts'

const sample = (name: string) => readFileSync(new URL(`samples/${name}`, import.meta.url))

function fileOf(bytes: Uint8Array): Promise<RangedFile> {
  const size = bytes.length
  return openRanged(
    async ({ from, most }) => ({ bytes: bytes.subarray(from, from + most), size, version: '1' }),
    8 * MIB,
  )
}

async function sheetOf(bytes: Uint8Array, name: string, limit?: number) {
  const workbook = await openWorkbook(await fileOf(bytes), limit)
  const sheet = workbook.sheets.find((each) => each.name === name)
  if (sheet === undefined) throw new Error(`There is no sheet ${name}.`)
  return readSheet(workbook, sheet)
}

/** Returns the sample workbook with other XML for its sheet "Long" and for its shared texts. */
function workbookWith(rows: string, strings = '', { before = '', after = '' } = {}): Uint8Array {
  const files = unzipSync(sample('openpyxl.xlsx'))
  const relations = 'xl/_rels/workbook.xml.rels'
  const shared = '<Relationship Id="s" Type="/sharedStrings" Target="sharedStrings.xml"/>'
  return zipSync(
    {
      ...files,
      [relations]: strToU8(
        strFromU8(files[relations] ?? new Uint8Array()).replace('</', `${shared}</`),
      ),
      'xl/worksheets/sheet3.xml': strToU8(
        `<x:worksheet>${before}<x:sheetData>${rows}</x:sheetData>${after}</x:worksheet>`,
      ),
      'xl/sharedStrings.xml': strToU8(`<sst>${strings}</sst>`),
    },
    { level: 1 },
  )
}

t.test(
  'a file is loaded in blocks, each once, up to a limit, and only while it is the same',
  async (t) => {
    const asked: number[] = []
    let version = '1'
    const file = await openRanged(async ({ from, most }) => {
      asked.push(from / MIB)
      return { bytes: new Uint8Array(most).fill(from / MIB), size: 100 * MIB, version }
    }, 4 * MIB)
    t.strictSame([...(await file.read(50 * MIB - 1, 50 * MIB + 2))], [49, 50, 50])
    await file.read(50 * MIB, 51 * MIB)
    t.strictSame(asked, [0, 49, 50])
    version = '2'
    await t.rejects(file.read(MIB, MIB + 1), /The file changed/)
    await t.rejects(file.read(2 * MIB, 3 * MIB), /at most 4.0 MiB/)
  },
)

t.test('Parquet values keep all their digits, with each compression', async (t) => {
  for (const name of ['snappy', 'zstd', 'gzip']) {
    const { columns, rows } = await readParquet(await fileOf(sample(`${name}.parquet`)))
    t.strictSame(
      columns.map(({ name, type }, n) => [name, type, ...rows.map(({ cells }) => cells[n])]),
      [
        ['id', 'int64', '9223372036854775807', '-9007199254740993', null],
        ['unsigned', 'uint64', '18446744073709551615', '0', null],
        ['price', 'decimal(22, 2)', '12345678901234567890.10', '-0.05', null],
        ['at', 'timestamp', '2024-02-29 12:34:56.123456789', '1969-12-31 23:59:59.999999999', null],
        ['utc', 'timestamp, UTC', '2024-02-29 12:34:56', '1970-01-01 00:00:00', null],
        ['day', 'date', '2024-02-29', '0001-01-01', null],
        ['time', 'time', '12:30:00.000250', '00:00:00', null],
        ['ratio', 'float', '0.1', 'NaN', null],
        ['town', 'string', 'Łódź', '', null],
        ['bytes', 'binary', '0x00ff', 'text', null],
        ['list', 'list', '[1.50, null]', '[]', null],
        ['struct', 'struct', '{on: 2024-01-02, by: "Ada"}', '{on: null, by: null}', null],
        ['map', 'map', '{a: 1}', '{}', null],
      ],
      name,
    )
  }
  const { rows } = await readParquet(await fileOf(sample('int96.parquet')))
  t.strictSame(rows[0]?.cells, ['2024-02-29 12:34:56.123456789'], "Spark's timestamps")
})

t.test('Parquet files show durations and periods, not the integers that store them', async (t) => {
  const columnsOf = async (name: string) => {
    const { columns, rows } = await readParquet(await fileOf(sample(name)))
    return columns.map(({ name, type }, n) => [name, type, ...rows.map(({ cells }) => cells[n])])
  }
  t.strictSame(await columnsOf('durations.parquet'), [
    ['ns', 'duration', '1 day 02:03:04.000000001', '-00:00:00.000000001', null],
    ['list', 'list', '[00:00:01.500]', '[]', null],
    ['plain', 'int64', '1', '2', '3'],
    ['s', 'duration', '2 days 00:00:00', '00:00:00', '-1 day 01:00:00'],
  ])
  t.strictSame(await columnsOf('interval.parquet'), [
    ['i', 'interval', '14 months 3 days 00:00:01.500'],
  ])
  // The second half of the columns has the texts that pandas gives the first half.
  const periods = await columnsOf('periods.parquet')
  const values = periods.map((column) => column.slice(2))
  t.strictSame(values.slice(0, values.length / 2), values.slice(values.length / 2))
  t.strictSame(periods[2], ['M', 'period(M)', '2024-02', '1969-12', '2024-03'])
})

t.test('only the first pages of a Parquet file are unpacked, up to a limit', async (t) => {
  const file = await fileOf(sample('long.parquet'))
  const table = await readParquet(file, MIB / 2)
  t.strictSame(
    [table.rowCount, table.rows.length, table.rows.at(-1)?.cells],
    [20_000, 1000, ['x'.repeat(200), '999']],
  )
  const { columns, notes } = await readParquet(file, 64 * 1024)
  t.strictSame(columns, [{ name: 'n', type: 'int64' }])
  t.strictSame(notes, ['This page unpacks at most 64 KiB, which is not enough for: text.'])
})

t.test('files that cannot be read are refused with the reason', async (t) => {
  await t.rejects(readParquet(await fileOf(sample('brotli.parquet'))), /compressed with BROTLI/)
  for (const length of [0, 900]) {
    await t.rejects(
      readParquet(await fileOf(sample('zstd.parquet').subarray(0, length))),
      /incomplete/,
    )
    await t.rejects(sheetOf(sample('1904.xlsx').subarray(0, length), 'Long'), /incomplete/)
  }
})

t.test('a workbook has sheets with texts, numbers, dates and formulas', async (t) => {
  const { sheets } = await openWorkbook(await fileOf(sample('openpyxl.xlsx')))
  t.strictSame(
    sheets.map(({ name, isHidden }) => [name, isHidden]),
    [
      ['Notes', true],
      ['Sales & costs', false],
      ['Long', false],
    ],
  )
  for (const name of ['openpyxl.xlsx', '1904.xlsx']) {
    const { rows, notes } = await sheetOf(sample(name), 'Sales & costs')
    t.strictSame(
      rows,
      [
        { number: 1, cells: ['Köln <1>', '0.3', 'TRUE', '', '=B1*2', '#DIV/0!'] },
        {
          number: 3,
          cells: ['2024-02-29', '2024-02-29 12:34:56', '8:15:00', '36:00:00', '7.5%', '3 days'],
        },
      ],
      name,
    )
    t.match(notes.join(), /no results for some formulas/)
  }
  const { rows, rowCount } = await sheetOf(sample('openpyxl.xlsx'), 'Long')
  t.strictSame([rows.at(-1), rowCount], [{ number: 1000, cells: ['999'] }, 'more'])
})

t.test('numbers in a workbook have their format, unless it is unusable', async (t) => {
  const { rows } = await sheetOf(sample('formats.xlsx'), 'Sheet')
  t.strictSame(
    rows.flatMap(({ cells }) => cells),
    [
      '01234',
      '1,234.50 €',
      '(5)',
      '26%',
      '1.23E+04',
      '29.02.2024',
      '2024-02-29',
      '0.3',
      '123456789012',
      '7',
      '8',
    ],
  )
})

t.test('formatted texts, computed formulas and distant cells are read', async (t) => {
  const bytes = workbookWith(
    '<row><c t="s"><v>1</v></c><c><f>1+1</f><v>2</v></c><c t="str"><f>""</f><v/></c><c t="inlineStr"><is><t>a_x000A_b &#x1F600;</t></is></c><c r="XFD1"><v>1</v></c></row>',
    '<si><t/></si><si><r><t>東</t></r><r><t xml:space="preserve"> </t></r><r><t>京</t></r><rPh><t>とう</t></rPh></si>',
  )
  const { rows, columns, columnCount } = await sheetOf(bytes, 'Long')
  t.strictSame(rows[0]?.cells.slice(0, 4), ['東 京', '2', '', 'a\nb 😀'])
  t.strictSame([columns.length, columns.at(-1)?.name, columnCount], [200, 'GR', 16_384])
})

// LibreOffice 7.4 wrote this sample. Column C of its first sheet has the text that LibreOffice shows in column B.
t.test('a workbook of LibreOffice has the values that LibreOffice shows', async (t) => {
  const { rows } = await sheetOf(sample('libreoffice.xlsx'), 'Sheet1')
  const different = rows.slice(1).filter(({ cells: [, shown, wanted] }) => shown !== wanted)
  t.strictSame(Object.fromEntries(different.map(({ cells }) => cells)), {
    // LibreOffice cuts off 55.99998 seconds.
    stamp: '2024-02-29 12:34:56',
    'iso T': '2024-02-29T12:34:56',
    quarter: '2024-02-29',
    week: '2024-02-29',
    // The file gives this cell the format of a truth value.
    'bool formula': 'TRUE',
    japan: '2024年2月29日',
    thai: '29/2/2024',
    lakh: '12,345,678',
  })
})

t.test("a slash in a date format is the separator of the format's language", async (t) => {
  for (const [code, wanted] of [
    ['[$-de-CH]d/m/yy', '29.2.24'],
    ['[$-413]d/m/yy', '29-2-24'],
    ['[$-407]d\\/m"/"yy', '29/2/24'],
    ['[$-7777]d/m/yy', '29/2/24'],
    ['d/m/yy', '29/2/24'],
    ['[$-407]# ?/2', '45351'],
    ['"Q"0', 'Q45351'],
  ] as const) {
    t.equal(formatNumber('45351', numberFormat(164, code), 1900), wanted, code)
  }
  t.equal(formatNumber('16', 'yyyy-mm-dd', 1900), '1900-01-16', "Excel's days stay as they are")
})

t.test('merged cells cover their other values, and hidden cells are marked', async (t) => {
  t.strictSame((await sheetOf(sample('libreoffice.xlsx'), 'Report')).rows.slice(2), [
    { number: 3, cells: ['North', '10', '20'] },
    { number: 4, cells: ['', '11', '21'] },
    { number: 5, cells: ['South', '999', '999'], isHidden: true },
    { number: 6, cells: ['East', '5', '6'] },
  ])
  const row = `<row>${'<c><v>1</v></c>'.repeat(3)}</row>`
  const parts = {
    before: '<cols><col min="1" max="1" hidden="0"/><col min="2" max="16384" hidden="1"/></cols>',
    after: '<mergeCells><mergeCell ref="B1:C2"/></mergeCells>',
  }
  const { rows, columns, notes } = await sheetOf(workbookWith(row.repeat(1100), '', parts), 'Long')
  t.strictSame(
    rows.slice(0, 3).map(({ cells }) => cells.join()),
    ['1,1,', '1,,', '1,1,1'],
  )
  t.strictSame([columns.map(({ isHidden }) => isHidden), notes], [[undefined, true, true], []])
})

t.test('a sheet that is too large to find its merged cells has its rows and a note', async (t) => {
  const start = '<row><c><v>1</v></c></row>'.repeat(1001)
  for (const [rest, limit] of [
    ['<row/>'.repeat(300_001), undefined],
    [`<row>${' '.repeat(6 * MIB)}</row>`, 5 * MIB],
  ] as const) {
    const { rows, notes } = await sheetOf(workbookWith(start + rest), 'Long', limit)
    t.equal(rows.length, 1000)
    t.match(notes.join(), /cannot check such a large sheet for merged cells/)
  }
})

t.test('a workbook that unpacks to too much is refused', async (t) => {
  const filler = (mib: number) => `<a>${'a'.repeat(mib * MIB)}</a>`
  await t.rejects(sheetOf(workbookWith(filler(9)), 'Long'), /a value above the limit of 4.0 MiB/)
  await t.rejects(sheetOf(workbookWith(filler(1)), 'Long', MIB), /more than the limit of 1.0 MiB/)
})
