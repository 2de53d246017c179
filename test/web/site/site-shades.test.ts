import { toRgba } from '@mantine/core'
import t from 'tap'
import { siteShades } from '../../../src/web/site/site-shades.ts'
import { fc } from '../../fixtures/properties.ts'

/** The contrast of two colours as WCAG 2.2 defines it. */
function contrast(...colours: readonly string[]): number {
  const levels = colours.map((colour) => {
    const { r: red, g: green, b: blue } = toRgba(colour)
    const parts = [red, green, blue].map((byte) => byte / 255)
    const [r = 0, g = 0, b = 0] = parts.map((c) =>
      c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4,
    )
    return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05
  })
  return Math.max(...levels) / Math.min(...levels)
}

t.test('text is readable with any colour of a site, in light and dark', async (t) => {
  const colours = fc
    .uint8Array({ minLength: 3, maxLength: 3 })
    .map((bytes) => `#${Buffer.from(bytes).toString('hex')}`)
  const isReadable = (colour: string) => {
    const shades = siteShades(colour)
    return (
      shades.slice(0, 5).every((shade) => contrast(shade, '#262b3d') >= 4.5) &&
      shades.slice(6).every((shade) => contrast(shade, '#eef2ff') >= 4.5)
    )
  }
  await t.resolves(
    fc.assert(fc.property(colours, isReadable), { examples: [['#ffffff'], ['#000000']] }),
  )
  t.equal(siteShades('#00693e')[8], 'rgba(0, 105, 62, 1)', 'a dark colour stays as it is')
})
