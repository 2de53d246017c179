import t from 'tap'
import { decodeText } from '../../src/system/formats/decode-text.ts'
import type { Encoding } from '../../src/system/formats/encodings.ts'

function whole(...parts: readonly (string | number)[]) {
  const bytes = parts.map((part) => Buffer.from(typeof part === 'string' ? part : [part]))
  return { bytes: Buffer.concat(bytes), isWhole: true }
}

/** Encodes a text in an encoding with one byte for each character. */
function encoded(text: string, encoding: Encoding) {
  const letters = new TextDecoder(encoding).decode(Uint8Array.from({ length: 256 }, (_, n) => n))
  return whole(...text.split('').map((letter) => letters.indexOf(letter)))
}

t.test('valid UTF-8 is never taken for another encoding', async (t) => {
  const text = 'This is the note of the café, and the rest of the text is in English \ufffd'
  t.strictSame(decodeText(whole(text)), { text, encoding: 'utf-8', isText: true, problem: null })
})

t.test('a stray byte garbles nothing else, and its line is named', async (t) => {
  const { text, problem } = decodeText(whole('José,Köln\r\nRen', 0xe9, ',Paris'), 'utf-8')
  t.equal(text, 'José,Köln\r\nRen\ufffd,Paris')
  t.equal(problem, 'Bytes that are not UTF-8 appear as \ufffd. The first is in line 2.')
})

t.test('a character that the size limit has split is no fault', async (t) => {
  const start = { bytes: Buffer.from('a€').subarray(0, -1), isWhole: false }
  t.strictSame(decodeText(start), { text: 'a', encoding: 'utf-8', isText: true, problem: null })
})

t.test('other encodings are detected, or can be chosen', async (t) => {
  const samples: readonly (readonly [Encoding, string])[] = [
    ['windows-1252', 'Köln;München;Düsseldorf;Gießen'],
    ['windows-1252', 'Besançon;Orléans;Nîmes;São Paulo;Málaga;Århus'],
    [
      'windows-1250',
      'Příliš žluťoučký kůň;příjmení a jméno;předměty pro každý den;průměrná teplota',
    ],
    ['windows-1251', 'Москва;Новосибирск;население города;средняя стоимость'],
  ]
  for (const [encoding, names] of samples) {
    const start = encoded(names.replaceAll(';', ';12,5;2024-01-01\r\n'), encoding)
    t.equal(decodeText(start).encoding, encoding, names)
  }
  t.equal(decodeText(encoded('Łódź', 'windows-1250'), 'windows-1250').text, 'Łódź')
})

t.test('byte order marks decide, and binary files are not text', async (t) => {
  t.equal(decodeText(whole(0xff, 0xfe, 0x41, 0)).text, 'A')
  t.equal(decodeText(whole(0xfe, 0xff, 0, 0x41)).text, 'A')
  t.equal(decodeText(whole('\ufeffa')).text, 'a')
  t.ok(decodeText(whole('a,b\n1,', 0, '\n')).isText)
  t.notOk(decodeText(whole('\u007fELF', 2, 1, 1, 0, 0, 0, 0, 0)).isText)
})
