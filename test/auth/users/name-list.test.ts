import t from 'tap'
import { LIST_BYTES, readNameList } from '../../../src/auth/users/name-list.ts'

const KNOWN = ['ada', 'bob', 'zoë', 'teacher', 'Kim', 'kim']
function read(file: string | Buffer) {
  const { names, unknown } = readNameList(Buffer.from(file), KNOWN)
  return [[...names], unknown]
}

t.test('a list works as people save it', async (t) => {
  const lines = 'ada\r\n\r\n BOB \r\nzoë\r\ngone\r\n'
  for (const [form, file] of Object.entries({
    lines,
    'old Mac line ends': lines.replaceAll('\n', ''),
    'a byte-order mark and a title': `\ufeffUser name\n${lines}`,
    'UTF-16': Buffer.from(`\ufeff${lines}`, 'utf16le'),
    'UTF-16 without a mark': Buffer.from(lines, 'utf16le'),
    'UTF-16, big-endian': Buffer.from(`\ufeff${lines}`, 'utf16le').swap16(),
    'Windows-1252': Buffer.from(lines, 'latin1'),
    'separate accents': lines.normalize('NFD'),
    commas: 'Full name,Login\n"Lovelace, A.",ada\nB,bob\n,\nZ,zoë\nG,gone\n',
    semicolons: 'sep=;\nTutor;Login\nteacher;ada\nteacher;"bob"\nteacher;zoë\nteacher;gone',
    tabs: '# leavers\nada\t1,5\nbob\t2\nzoë\t3\ngone\t4',
  })) {
    t.strictSame(read(file), [['ada', 'bob', 'zoë'], ['gone']], form)
  }
})

t.test('a name that could be two users, or an address, selects nobody', async (t) => {
  t.strictSame(read('kim\nKIM\nada@example.org'), [['kim'], ['KIM', 'ada@example.org']])
  t.strictSame(read(''), [[], []])
})

t.test('a spreadsheet or a huge file is refused', async (t) => {
  t.throws(() => read('PK\x03\x04\x14\0\x06\0'), /Save a spreadsheet as CSV/)
  t.throws(() => read('a'.repeat(LIST_BYTES + 1)), /larger than 2 MiB/)
})
