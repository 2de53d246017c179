import t from 'tap'
import { LIST_BYTES, readNameList } from '../../../src/auth/users/name-list.ts'

const KNOWN = ['ada', 'bob', 'zoë', 'teacher', 'Kim', 'kim'].map((name) => ({ name }))
function read(file: string | Buffer, column?: string) {
  const { names, unknown } = readNameList(Buffer.from(file), KNOWN, column)
  return [[...names], unknown]
}

t.test('a list works as people save it', async (t) => {
  const lines = 'ada\r\n\r\n BOB \r\nzoë\r\ngone\r\n'
  for (const [form, file] of Object.entries({
    lines,
    'old Mac line ends': lines.replaceAll('\n', ''),
    'a byte-order mark and a title': `\ufeffUser name\n${lines}`,
    'UTF-16': Buffer.from(`\ufeff${lines}`, 'utf16le'),
    'UTF-16, big-endian': Buffer.from(`\ufeff${lines}`, 'utf16le').swap16(),
    'Windows-1252': Buffer.from(lines, 'latin1'),
    'separate accents': lines.normalize('NFD'),
    commas: 'Full name,Login\n"Lovelace, A.",ada\nB,bob\n,\nZ,zoë\nG,gone\n',
    semicolons: 'sep=;\nTutor;Login\nteacher;ada\nteacher;"bob"\nteacher;zoë\nteacher;gone',
    tabs: '# leavers\nuser\tmark\nada\t1,5\nbob\t2\nzoë\t3\ngone\t4',
  })) {
    t.strictSame(read(file), [['ada', 'bob', 'zoë'], ['gone']], form)
  }
})

t.test('a name that could be two users, or a first name, selects nobody', async (t) => {
  t.strictSame(read('kim\nKIM\nAda'), [['kim'], ['KIM', 'Ada']])
  t.strictSame(read(''), [[], []])
})

t.test('a spreadsheet or a huge file is refused', async (t) => {
  t.throws(() => read('PK\x03\x04\x14\0\x06\0'), /Save a spreadsheet as CSV/)
  t.throws(() => read(Buffer.from('ada\nbob', 'utf16le')), /text as UTF-8/)
  t.throws(() => read('a'.repeat(LIST_BYTES + 1)), /larger than 2 MiB/)
})

t.test('the header chooses the column, however many users another one has', async (t) => {
  t.strictSame(read('Username,Supervisor\nnew,teacher\nAda,bob\nnewer,kim'), [
    ['ada'],
    ['new', 'newer'],
  ])
  t.strictSame(read('First name,Email address\nBob,ada@example.org'), [['ada'], []])
  const { summary } = readNameList(Buffer.from('Login,Mark\nada,1\nada,2\n,3\nnew,4'), KNOWN)
  t.equal(summary, 'Read 4 rows of column "Login": 1 known, 1 unknown, 1 repeated, 1 empty.')
})

t.test('title rows above the header are skipped, unless they name a user', async (t) => {
  for (const title of ['Statistics 101\n', 'Statistics, autumn term\n\n', 'Course;101\n;\n'])
    t.strictSame(read(`${title}Name;Username\nAda L;ada`), [['ada'], []], title)
  t.strictSame(read('Class list\nStudent,Tutor\nada,teacher', 'student'), [['ada'], []])
  t.strictSame(read('ada\nmail\nbob'), [['ada', 'bob'], ['mail']])
})

t.test('a title that looks like a header is not taken for it', async (t) => {
  for (const title of ['Exported by\nUser,Date\nteacher,2027-01-06', 'Email,teacher@example.org']) {
    const file = `${title}\n\nName,Username\nAda L,ada`
    t.throws(() => read(file), /Two rows could be the header/)
    t.strictSame(read(file, 'Username'), [['ada'], []])
  }
})

t.test('a list that could mean other people is refused until the column is named', async (t) => {
  for (const file of [
    'Student,Tutor\nada,teacher',
    'User,Login\nada,bob',
    'ada, bob',
    'Student,Email\nada,teacher@example.org',
    'First name\nada',
  ])
    t.throws(() => read(file), /^Choose the column/, file)
  t.strictSame(read('Student,Tutor\nada,teacher', 'student'), [['ada'], []])
  t.strictSame(read('2,ada\n3,bob', '2'), [['ada', 'bob'], []])
  t.throws(() => read('Login,Tutor\nada,teacher', 'Logn'), /1 \(Login\), 2 \(Tutor\)/)
  t.throws(() => read('new@example.org\nada@example.com'), /several domains/)
  t.throws(() => read('ada\nteacher@example.com'), /mixes names and addresses/)
})

t.test('quotes and commas neither drop nor shift a row', async (t) => {
  t.throws(() => read('user,name\nada,"A" L\nbob,B'), /Line 2 has a stray quote/)
  t.throws(() => read('user,name\nada,"A\nbob,B"'), /spans several lines/)
  t.throws(() => read('name,user\nSmith, bob,ada'), /more columns/)
  t.throws(() => read('name,user,tutor\nada,teacher'), /fewer/)
})

const CLASS = [
  { name: 'ab777', email: 'ABerg@uni.example.com' },
  { name: 'id-20270101', email: 'new.address@uni.example.com' },
  { name: 'aberg', email: 'anna.berg@uni.example.com' },
  { name: 'wei' },
]
const select = (text: string, known = CLASS) => [...readNameList(Buffer.from(text), known).names]

t.test("Moodle's list selects users by their stored addresses", async (t) => {
  const list = `"First name","Last name","Email address",Groups
Alex,Berg,aberg@uni.example.com,
Li,Wei,new.address@uni.example.com,`
  t.strictSame(select(list), ['ab777', 'id-20270101'])
  t.strictSame(select('aberg@uni.example.com', CLASS.slice(1)), [], 'aberg has another address')
  t.strictSame(select('wei@uni.example.com'), ['wei'], 'wei has none')
  t.strictSame(select('wei@elsewhere.example'), [], 'no user has that domain')
  t.strictSame(select(list.replace('Email address', 'E-Mail-Adresse')), ['ab777', 'id-20270101'])
  const twice = [...CLASS, { name: 'twin', email: 'aberg@uni.example.com' }]
  t.throws(() => select(list, twice), /ab777 and twin have the address/)
})

t.test("Canvas's gradebook needs no choice of a column", async (t) => {
  const gradebook = `Student,ID,SIS User ID,SIS Login ID,Section,Week 1 (301)
    Points Possible,,,,,10.00
"Berg, Alex",11,900011,ab777,STAT 201,9.00
"Wei, Li",12,900012,20270101,STAT 201,
"Student, Test",13,,3f9a1c0d2e,STAT 201,`
  t.strictSame(select(gradebook), ['ab777', 'id-20270101'])
})
