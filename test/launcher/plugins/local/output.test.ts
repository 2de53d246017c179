import { appendFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import {
  OutputFollower,
  readTail,
  TRUNCATED,
} from '../../../../src/launcher/plugins/local/job-output.ts'
import {
  KEPT_OUTPUT_BYTES,
  MAX_OUTPUT_BYTES,
  OutputFile,
} from '../../../../src/launcher/plugins/local/job-files.ts'
import { OutputDecoder } from '../../../../src/launcher/plugins/kit/output-decoder.ts'
import { shortDirectory } from '../../service/fixtures/launcher-fixture.ts'

/** Returns numbered lines of 100 bytes each, with at least this many bytes in total. */
function lines(from: number, bytes: number): string {
  const count = Math.ceil(bytes / 100)
  return Array.from({ length: count }, (_, i) => `${String(from + i).padStart(99, '0')}\n`).join('')
}

async function readAll(follower: OutputFollower): Promise<string> {
  let all = ''
  for await (const text of follower.read()) all += text
  return all
}

t.test('trimming frees disk space and keeps the newest output in place', async (t) => {
  const path = join(shortDirectory(t), 'stdout')
  const text = lines(0, MAX_OUTPUT_BYTES + 100)
  writeFileSync(path, text)
  const output = new OutputFile(path)
  const follower = await OutputFollower.open(output)
  t.teardown(() => follower.close())
  await output.trim()
  const kept = text.slice(output.start)
  t.ok(statSync(path).blocks * 512 < KEPT_OUTPUT_BYTES + 65_536)
  t.equal(await readAll(follower), TRUNCATED + kept, 'a follower continues with a complete line')

  appendFileSync(path, 'more\n')
  t.equal(await readAll(follower), 'more\n', 'the follower neither misses nor repeats output')

  const again = new OutputFile(path)
  await again.recover()
  t.equal(again.start, output.start, 'the start of the kept output is found after a restart')
  t.equal(await readTail(again, 105), `${kept.slice(-100)}more\n`)
})

t.test('output below the limit is kept completely', async (t) => {
  const path = join(shortDirectory(t), 'stdout')
  for (const bytes of [0, 1000, 2 * KEPT_OUTPUT_BYTES]) {
    writeFileSync(path, lines(0, bytes))
    const output = new OutputFile(path)
    await output.recover()
    await output.trim()
    t.same([output.start, await output.keptBytes()], [0, Math.ceil(bytes / 100) * 100])
  }
})

t.test('if part of a file cannot be freed, trimming empties the file', async (t) => {
  const path = join(shortDirectory(t), 'stdout')
  writeFileSync(path, lines(0, MAX_OUTPUT_BYTES + 100))
  const output = new OutputFile(path)
  const follower = await OutputFollower.open(output)
  t.teardown(() => follower.close())
  await readAll(follower)
  const { PATH } = process.env
  process.env['PATH'] = '/nonexistent'
  t.teardown(() => (process.env['PATH'] = PATH))
  await output.trim()
  appendFileSync(path, 'new\n')
  t.same([statSync(path).size, await readAll(follower)], [4, `${TRUNCATED}new\n`])
})

t.test(
  'a follower returns complete characters, even if they are written byte by byte',
  async (t) => {
    const path = join(shortDirectory(t), 'stdout')
    writeFileSync(path, '')
    const follower = await OutputFollower.open(new OutputFile(path))
    t.teardown(() => follower.close())
    let told = ''
    for (const byte of Buffer.from('ä€😀\0')) {
      appendFileSync(path, Buffer.of(byte))
      told += await readAll(follower)
    }
    t.equal(told, 'ä€😀\0')
  },
)

t.test('text in Windows-1252 is readable beside UTF-8', (t) => {
  const bytes = Buffer.concat([
    Buffer.from('Zürich €😀 '),
    Buffer.from('caf\xe9 \x80 na\xefve', 'latin1'),
    Buffer.from([0xed, 0xa0, 0x80, 0xc0, 0xaf, 0xff, 0xe2, 0x82]),
  ])
  const decoder = new OutputDecoder()
  const text = Array.from(bytes, (byte) => decoder.write(Buffer.of(byte))).join('')
  t.equal(text, 'Zürich €😀 café € naïveí\u00a0€À¯ÿ')
  t.equal(decoder.end(), 'â‚', 'an incomplete last character is not lost')
  const whole = new OutputDecoder()
  t.equal(whole.write(bytes), text)
  t.end()
})

t.test('all steps of a nested progress bar are one line', (t) => {
  const up = '\u001b[A'
  const steps = ['0 %', '50 %', '100 %']
  const inner = steps.map((step) => `\n\rbatches ${step}${up}`).join('')
  const innermost = steps.map((step) => `\n\n\rparts ${step}${up}${up}`).join('')
  const text = `\repochs 0 %${inner}\repochs 50 %${innermost}\repochs 100 %\n\u001b[1mdone\u001b`
  const wanted = `\repochs 0 %\n\r${steps.map((step) => `batches ${step}`).join('\r\r')}${up}\repochs 50 %`
  const decoder = new OutputDecoder()
  const whole = decoder.write(Buffer.from(text)) + decoder.end()
  t.equal(whole.slice(0, wanted.length), wanted)
  t.equal(whole.split('\n').length, 5, 'two lines begin below each outer bar')
  t.ok(whole.endsWith('\n\u001b[1mdone\u001b'))
  const parts = Array.from(Buffer.from(text), (byte) => decoder.write(Buffer.of(byte)))
  t.equal(parts.join('') + decoder.end(), whole, 'also if it arrives byte by byte')
  t.end()
})
