import t from 'tap'
import { decodeText, detectEncoding } from '../../../src/web/files/view/text/decode-text.ts'
import type { Encoding } from '../../../src/web/files/view/text/encodings.ts'
import { highlight } from '../../../src/web/files/view/text/highlight.ts'
import { chooseView } from '../../../src/web/files/view/choose-view.ts'

function whole(...parts: readonly (string | number)[]) {
  const bytes = parts.map((part) => Buffer.from(typeof part === 'string' ? part : [part]))
  return { bytes: Buffer.concat(bytes), isWhole: true }
}

/** Encodes a text in an encoding with one byte for each character. */
function encoded(text: string, encoding: Encoding) {
  const letters = new TextDecoder(encoding).decode(Uint8Array.from({ length: 256 }, (_, n) => n))
  return whole(...text.split('').map((letter) => letters.indexOf(letter)))
}

t.test('the extension decides how a file is shown', async (t) => {
  t.strictSame(['a.PNG', 'b.csv', 'b.xlsx', 'c', 'a.constructor', 'x.html'].map(chooseView), [
    'picture',
    'table',
    'table',
    'text',
    'text',
    'page',
  ])
})

t.test('a stray byte garbles nothing else, and is named', async (t) => {
  const start = whole('José,Köln \ufffd\r\nRen', 0xe9, ',Paris')
  t.strictSame(detectEncoding(start), { encoding: 'utf-8', isGuess: false })
  t.strictSame(decodeText(start, 'utf-8'), {
    text: 'José,Köln \ufffd\r\nRen\ufffd,Paris',
    problem: '1 byte is not UTF-8 and appears as \ufffd: 0xE9 in line 2.',
  })
  t.equal(decodeText(whole('ä \ufffd'), 'utf-8').problem, null)
  const zero = whole('a,b\n1,', 0, '\n')
  t.equal(detectEncoding(zero)?.encoding, 'utf-8')
  t.equal(
    decodeText(zero, 'utf-8').problem,
    '1 byte is not UTF-8 text and appears as \ufffd: in line 2.',
  )
})

t.test('a character that the size limit has split is no fault', async (t) => {
  const start = { bytes: Buffer.from('a€').subarray(0, -1), isWhole: false }
  t.equal(detectEncoding(start)?.encoding, 'utf-8')
  t.strictSame(decodeText(start, 'utf-8'), { text: 'a', problem: null })
})

t.test('other encodings are detected, and called a guess', async (t) => {
  const samples: readonly (readonly [Encoding, string])[] = [
    ['windows-1252', 'Köln;München;Düsseldorf;Gießen'],
    ['windows-1252', 'Besançon;Orléans;Nîmes;São Paulo;Málaga;Århus'],
    [
      'windows-1250',
      'Příliš žluťoučký kůň;příjmení a jméno;předměty pro každý den;průměrná teplota',
    ],
    ['windows-1250', 'Łódź;Kraków;Wrocław;Białystok'],
    ['windows-1252', 'Größe in m³;população;créée'],
    ['windows-1251', 'Москва;Новосибирск;население города;средняя стоимость'],
  ]
  for (const [encoding, names] of samples) {
    const start = encoded(`${names.replaceAll(';', ';12,5;2024-01-01\r\n')};1;2\r\n`, encoding)
    t.strictSame(detectEncoding(start), { encoding, isGuess: true }, names)
  }
  const prefectures = Buffer.from('938c8b9e93730a91e58de3957b0a966b8a4393b90a', 'hex')
  t.equal(detectEncoding({ bytes: prefectures, isWhole: true })?.encoding, 'shift_jis')
  const short = encoded('miasto;x\nŁódź;1\n', 'windows-1250')
  t.equal(detectEncoding(short)?.isGuess, true)
  t.equal(decodeText(short, 'windows-1250').text, 'miasto;x\nŁódź;1\n')
})

t.test('byte order marks decide, and binary files are not text', async (t) => {
  t.equal(detectEncoding(whole(0xff, 0xfe, 0x41, 0))?.encoding, 'utf-16le')
  t.equal(detectEncoding(whole(0xfe, 0xff, 0, 0x41))?.encoding, 'utf-16be')
  t.equal(decodeText(whole('\ufeffa'), 'utf-8').text, 'a')
  t.equal(detectEncoding(whole('\u007fELF', 2, 1, 1, 0, 0, 0, 0, 0)), null)
})

t.test('code is highlighted by its extension, and escaped', async (t) => {
  t.equal(
    highlight('x <- "<b>"', 'R'),
    'x <span class="hljs-operator">&lt;-</span> <span class="hljs-string">&quot;&lt;b&gt;&quot;</span>',
  )
  t.equal(highlight('pass', 'py'), '<span class="hljs-keyword">pass</span>')
  t.equal(highlight('pass', 'unknown'), null)
  t.equal(highlight('pass\n'.repeat(50_000), 'py'), null)
})
