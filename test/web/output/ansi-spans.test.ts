import { DEFAULT_THEME } from '@mantine/core'
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { fc, runs } from '../../fixtures/properties.ts'
import { strictly } from '../../fixtures/strictly.ts'
import t from 'tap'
import { ANSI_NAMES, GROUNDS, paletteColour } from '../../../src/web/output/ansi-colours.ts'
import { parseSpans, type Span } from '../../../src/web/output/ansi-spans.ts'
import { contrastRatio, readableOn, type Rgb } from '../../../src/web/output/contrast.ts'
import { shownLine } from '../../../src/web/output/escape-sequences.ts'
import { cssVariables } from '../../../src/web/theme.ts'

const E = '\u001b'

t.test('splits a line into spans with one style each', async (t) => {
  const cases: [what: string, line: string, pieces: string[]][] = [
    ['plain text', 'text', ['text']],
    ['nothing', '', []],
    ['colours', `a${E}[31mb${E}[92mc${E}[0md`, ['a', 'b red', 'c bright-green', 'd']],
    ['styles', `${E}[1;3mb${E}[22mi${E}[23;4mu`, ['b bold italic', 'i italic', 'u underline']],
    ['the first sixteen of the palette', `${E}[38;5;9mx`, ['x bright-red']],
    ['a style that is not shown', `${E}[5;8mx`, ['x']],
    ['markup', '<b onclick="x()">&amp;</b>', ['<b onclick="x()">&amp;</b>']],
    ['markup with a colour', `${E}[31m<i>&lt;`, ['<i>&lt; red']],
  ]
  const look = ({ text, colour, styles }: Span) =>
    [text, ...(colour === null ? [] : [colour]), ...styles].join(' ')
  for (const [what, line, pieces] of cases) t.strictSame(parseSpans(line).map(look), pieces, what)
})

t.test('a line starts with the styles of the previous line', async (t) => {
  t.match(
    parseSpans('text', `${E}[31m${E}[1m`),
    strictly([{ text: 'text', colour: 'red', styles: ['bold'] }]),
  )
  t.strictSame(parseSpans('', `${E}[31m`), [])
})

t.test('converts other colours and backgrounds to CSS', async (t) => {
  const [orange] = parseSpans(`${E}[38;5;208mx`)
  t.match(orange, { colour: null, ground: null, ink: { dark: 'rgb(255 135 0)' } })
  const [ground] = parseSpans(`${E}[48;2;10;20;30mx`)
  t.match(ground, { ground: 'rgb(10 20 30)', ink: { light: 'rgb(255 255 255)' } })
  const [turned] = parseSpans(`${E}[7mx`)
  t.match(turned, { ground: 'rgb(210 210 210)', ink: { dark: 'rgb(0 0 0)' } })
})

t.test('every palette colour is readable on the page and on other colours', async () => {
  const all = Array.from({ length: 256 }, (_, index) => paletteColour(index))
  const others = all.filter((_, index) => index % 10 === 0)
  for (const colour of all) {
    for (const ground of [...Object.values(GROUNDS), ...others]) {
      assert.ok(
        contrastRatio(readableOn(ground, colour), ground) >= 4.5,
        `${colour.join()} on ${ground.join()}`,
      )
    }
  }
})

t.test('does not change a readable colour', async (t) => {
  t.strictSame(readableOn(GROUNDS.light, [0, 0, 139]), [0, 0, 139])
})

t.test('the sixteen colours of the style sheet are readable in both colour schemes', async (t) => {
  const css = readFileSync(
    new URL('../../../src/web/output/ansi.module.css', import.meta.url),
    'utf8',
  )
  for (const name of ANSI_NAMES) {
    const found = [...css.matchAll(new RegExp(`--ansi-${name}: (#\\w{6});`, 'g'))]
    const [light, dark] = found.map(([, hex]) => rgb(hex))
    assert.ok(light !== undefined && dark !== undefined, `${name} has a colour for each scheme`)
    t.ok(contrastRatio(light, GROUNDS.light) >= 4.5, `${name} on light`)
    t.ok(contrastRatio(dark, GROUNDS.dark) >= 4.5, `${name} on dark`)
    t.ok(css.includes(`.${name} {\n  color: var(--ansi-${name});`), `${name} has a class`)
  }
})

t.test('the backgrounds match the theme', async (t) => {
  const { light, dark } = cssVariables(DEFAULT_THEME)
  t.strictSame(rgb(light['--mantine-color-body']), GROUNDS.light)
  t.strictSame(rgb(dark['--mantine-color-body']), GROUNDS.dark)
})

const STYLE = new RegExp(`${E}\\[[\\d;:]*m`, 'g')

t.test('for any output, the spans contain its plain text', async () => {
  const unit = fc.oneof(
    fc.constantFrom(`${E}[31m`, `${E}[0m`, `${E}[K`, `${E}[38;5;300m`, `${E}[48:2::1:2:3m`, E),
    fc.constantFrom('<', '&', '[31m', '\r', 'text'),
    fc.string(),
  )
  await fc.assert(
    fc.property(fc.array(unit, { maxLength: 20 }), (units) => {
      const line = units.join('')
      assert.equal(
        parseSpans(line)
          .map(({ text }) => text)
          .join(''),
        shownLine(line).replaceAll(STYLE, ''),
      )
    }),
    { numRuns: runs(300) },
  )
})

function rgb(hex: string | undefined): Rgb {
  const channel = (at: number) => Number.parseInt((hex ?? '').slice(at, at + 2), 16)
  return [channel(1), channel(3), channel(5)]
}
