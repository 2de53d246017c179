import { readFileSync } from 'node:fs'
import t from 'tap'
import { guessSeparator } from '../../../src/web/files/view/table/guess-separator.ts'
import { parseTable } from '../../../src/web/files/view/table/parse-table.ts'
import { shownPart } from '../../../src/web/files/view/table/table.ts'
import { decodeText } from '../../../src/system/formats/decode-text.ts'
import { extensionOf } from '../../../src/web/files/view/choose-view.ts'
import { fc } from '../../fixtures/properties.ts'

function read(text: string, { extension = 'csv', isWhole = true } = {}) {
  const start = { text, isWhole }
  const table = parseTable(start, { separator: guessSeparator(start, extension) })
  const grid = [table.columns.map(({ name }) => name), ...table.rows.map(({ cells }) => cells)]
  /** `lines` has the headings and the rows, with ¦ between the values. */
  return { ...table, grid, lines: grid.map((cells) => cells.join('¦')) }
}

t.test('values stand below their headings', async (t) => {
  const cases: Record<string, readonly [extension: string, text: string, ...lines: string[]]> = {
    'a title and decimal commas': [
      'csv',
      'Sales, 2024\n\nTown;Sum;Share\nKöln;1234,50;0,25\nBonn;17,25;0,75\n',
      'Town¦Sum¦Share',
      'Köln¦1234,50¦0,25',
      'Bonn¦17,25¦0,75',
    ],
    'a title that a spreadsheet has padded': [
      'csv',
      'Sales;;\r\n;;\r\na;b;c\r\n1;2;3\r\n',
      'a¦b¦c',
      '1¦2¦3',
    ],
    'a title above two columns': ['csv', 'Sales\nname,n\nx,1\ny,2', 'name¦n', 'x¦1', 'y¦2'],
    'remarks with values': [
      'csv',
      'Device,X1\na,b,c,d\n1,2,3,4\n5,6,7,8',
      'a¦b¦c¦d',
      '1¦2¦3¦4',
      '5¦6¦7¦8',
    ],
    'a comment with commas': [
      'tsv',
      '# by x, version 2, 2024\ngene\tn\nA,B\t5\n',
      'gene¦n',
      'A,B¦5',
    ],
    'a comment as wide as the table': ['csv', '# by x, 2024\ngene,n\nA,5\n', 'gene¦n', 'A¦5'],
    'headings after # and a space': [
      'csv',
      '# Orders,Region,Rep\nmany,North,Ann\nfew,South,Bob\n',
      '# Orders¦Region¦Rep',
      'many¦North¦Ann',
      'few¦South¦Bob',
    ],
    'no headings above numbers': ['csv', '12,North\n7,South\n', '1¦2', '12¦North', '7¦South'],
    'no headings above dates': [
      'csv',
      '2026-01-05,North\n2026-01-06,South\n',
      '1¦2',
      '2026-01-05¦North',
      '2026-01-06¦South',
    ],
    'no headings above repeated words': ['csv', 'Ann,yes\nBob,yes\n', '1¦2', 'Ann¦yes', 'Bob¦yes'],
    'years as headings': ['csv', 'land,2024,2025\nDE,1.5,2\n', 'land¦2024¦2025', 'DE¦1.5¦2'],
    "pandas' numbers as headings": ['csv', '0,1,2\n5,3,8\n', '0¦1¦2', '5¦3¦8'],
    'headings in a comment': ['tsv', '##v4\n#CHROM\tPOS\nX\t5\n', '#CHROM¦POS', 'X¦5'],
    'a value that begins with #': ['csv', 'colour,n\n#fff,1\n', 'colour¦n', '#fff¦1'],
    "Excel's line that names the separator": ['csv', 'sep=|\na,x|b\n1,2|3\n', 'a,x¦b', '1,2¦3'],
    'commas in the headings': [
      'csv',
      'Weight, kg;Height, cm\n70,5;180\n80;175,5\n',
      'Weight, kg¦Height, cm',
      '70,5¦180',
      '80¦175,5',
    ],
    'semicolons in the values': [
      'csv',
      'id,tags\n1,a;b;c\n2,d;e;f\n',
      'id¦tags',
      '1¦a;b;c',
      '2¦d;e;f',
    ],
    'tabs in a file named csv': ['csv', 'a\tb\n1,5\t2\n', 'a¦b', '1,5¦2'],
    'one column in a file named tsv': ['tsv', 'Name, first\nDoe, J\n', 'Name, first', 'Doe, J'],
    'one column of words, with a missing value': [
      'csv',
      'home town\nNew York\n\nSan José\n',
      'home town',
      'New York',
      '',
      'San José',
    ],
    'one column with decimal commas': ['csv', 'Sum\n1,5\n2,25\n', 'Sum', '1,5', '2,25'],
    'one column with row names': ['csv', '"x"\n"a","u"\n"b","v"\n', '¦x', 'a¦u', 'b¦v'],
    'a separator at the end of each row': ['csv', 'a,b\n1,2,\n3,4,\n', 'a¦b¦', '1¦2¦', '3¦4¦'],
    'mixed line ends': ['csv', 'a,b\r\n1,"x\r\ny"\n2,z\r3,w', 'a¦b', '1¦x\ny', '2¦z', '3¦w'],
    'aligned columns': ['txt', '  a   b\n  1  22 \n333   4\n', 'a¦b', '1¦22', '333¦4'],
  }
  for (const [name, [extension, text, ...lines]] of Object.entries(cases)) {
    t.strictSame(read(text, { extension }).lines, lines, name)
  }
  t.strictSame(read('Sales;;\n;;\n# net\na;b;c\n1;2;3').preamble, ['Sales', '# net'])
})

t.test('all the ways in which R writes a table give the same table', async (t) => {
  for (const name of [
    'r-write-csv.csv',
    'r-write-csv2.csv',
    'r-write-table.txt',
    'r-write-table.tsv',
    'r-utf-16.tsv',
  ]) {
    const start = {
      bytes: readFileSync(new URL(`samples/${name}`, import.meta.url)),
      isWhole: true,
    }
    const { text } = decodeText(start, name.includes('utf-16') ? 'utf-16le' : undefined)
    const point = name.includes('csv2') ? ',' : '.'
    t.strictSame(
      read(text, { extension: extensionOf(name) }).lines,
      [
        '¦town¦share',
        `a¦Köln¦0${point}25`,
        'b b¦São Paulo¦NA',
        `c¦The "Big" Apple, NY¦1234${point}5`,
      ],
      name,
    )
  }
})

t.test('faults are named, and cost no other row', async (t) => {
  const quoted = read('size\tn\n"5 inch\t1\n6\t2\n"Big" one\t3\n7\t4\n', { extension: 'tsv' })
  t.strictSame(quoted.lines, ['size¦n', '"5 inch¦1', '6¦2', '"Big" one¦3', '7¦4'])
  t.strictSame(quoted.notes, ['2 rows have a stray quote. The first is in line 2.'])
  const uneven = read('a,b\n"1\n1",2\n3,4,5\n6,7\n')
  t.strictSame(uneven.lines, ['a¦b¦', '1\n1¦2', '3¦4¦5', '6¦7'])
  t.strictSame(uneven.notes, ['Line 4 has more or fewer values than 2.'])
})

t.test('a large file with a stray quote in each row is read', async (t) => {
  const { lines, notes } = read(`a,b\n${'"x" y,1\n'.repeat(130_000)}`, { isWhole: false })
  t.strictSame([lines.length, lines.at(-1)], [1001, '"x" y¦1'])
  t.strictSame(notes, ['1,000 rows have a stray quote. The first is in line 2.'])
})

t.test('users can choose the headings', async (t) => {
  const start = { text: '1,2\n3,4\n5,6\n', isWhole: true }
  const sizes = [0, 1, 2].map((headingLine) => {
    const { columns, rowCount, preamble } = parseTable(start, { separator: ',', headingLine })
    return [columns[1]?.name, rowCount, preamble]
  })
  t.strictSame(sizes, [
    ['2', 3, []],
    ['2', 2, []],
    ['4', 1, ['1,2']],
  ])
})

t.test('wherever a table is cut, it has only whole rows of the file', async (t) => {
  const value = fc.string({ unit: fc.constantFrom('1', 'a', ',', ';', '"', '\n', '\\', ' ') })
  const rows = fc.array(fc.tuple(value, value), { minLength: 1 })
  const quote = (cell: string) => (/[,"\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)
  await fc.assert(
    fc.property(rows, fc.nat(), (table, cut) => {
      const text = table.map((row) => `${row.map(quote).join(',')}\r\n`).join('')
      const cellsOf = (text: string, isWhole: boolean) =>
        parseTable({ text, isWhole }, { separator: ',', headingLine: 0 }).rows.map(
          ({ cells }) => cells,
        )
      const part = cellsOf(text.slice(0, cut % text.length), false)
      t.strictSame([cellsOf(text, true), part], [table, table.slice(0, part.length)])
    }),
  )
})

t.test('the page says how much of a table it shows', async (t) => {
  const extent = (text: string, isWhole = true) => shownPart(read(text, { isWhole })).extent
  const rest = 'Download the file for the rest.'
  t.equal(extent(`a,b\n${'1,2\n'.repeat(1000)}`), '1,000 rows and 2 columns.')
  t.equal(
    extent(`a,b\n${'1,2\n'.repeat(1001)}`),
    `This page shows the first 1,000 of 1,001 rows and 2 columns. ${rest}`,
  )
  t.equal(extent('a,b\n1,2\n3,45', false), `This page shows the first 1 row and 2 columns. ${rest}`)
  t.equal(
    extent(`${'x,'.repeat(299)}x\n`.repeat(3)),
    `This page shows 2 rows and the first 200 of 300 columns. ${rest}`,
  )
})
