import { darken, lighten, luminance } from '@mantine/core'

/** WCAG 2.2 AA asks for a contrast of 4.5:1. These leave room for pages and tints that are neither white nor black. */
const ON_WHITE = 5.5
const ON_BLACK = 8

const SHARES = Array.from({ length: 51 }, (_, step) => step / 50)

/**
 * Returns Mantine's ten shades for a colour such as `#00693e`, the lightest first. The first five are readable on dark
 * pages, and the last four on light pages and below white text.
 */
export function siteShades(colour: string): readonly string[] {
  const lighter = SHARES.map((share) => lighten(colour, share))
  const darker = SHARES.map((share) => darken(colour, share))
  const light = lighter.find((each) => (luminance(each) + 0.05) / 0.05 >= ON_BLACK) ?? colour
  const dark = darker.find((each) => 1.05 / (luminance(each) + 0.05) >= ON_WHITE) ?? colour
  return [
    ...[0.9, 0.75, 0.5, 0.25, 0].map((share) => lighten(light, share)),
    lighten(dark, 0.2),
    ...[0, 0, 0, 0.2].map((share) => darken(dark, share)),
  ]
}
