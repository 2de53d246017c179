type Rgb = readonly number[]

const WHITE = [255, 255, 255]
const BLACK = [0, 0, 0]
/** WCAG 2.2 AA asks for 4.5:1. These leave room for pages and tints that are neither white nor black. */
const ON_WHITE = 5.5
const ON_BLACK = 8

/**
 * Returns Mantine's ten shades for a colour such as `#00693e`, the lightest first. The first five are readable on dark
 * pages, and the last four on light pages and below white text.
 */
export function siteShades(colour: string): readonly string[] {
  const own = [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16))
  const light = until(own, WHITE, (rgb) => contrast(rgb, BLACK) >= ON_BLACK)
  const dark = until(own, BLACK, (rgb) => contrast(rgb, WHITE) >= ON_WHITE)
  return [
    ...[0.9, 0.75, 0.5, 0.25, 0].map((share) => mixed(light, WHITE, share)),
    mixed(light, dark, 0.5),
    ...[0, 0, 0, 0.2].map((share) => mixed(dark, BLACK, share)),
  ].map((rgb) => `#${rgb.map((part) => part.toString(16).padStart(2, '0')).join('')}`)
}

function until(from: Rgb, to: Rgb, isEnough: (rgb: Rgb) => boolean): Rgb {
  const steps = Array.from({ length: 50 }, (_, step) => mixed(from, to, step / 50))
  return steps.find(isEnough) ?? to
}

function mixed(one: Rgb, other: Rgb, share: number): Rgb {
  return one.map((part, at) => Math.round(part + ((other[at] ?? 0) - part) * share))
}

function contrast(one: Rgb, other: Rgb): number {
  const [a = 0, b = 0] = [one, other].map((rgb) => luminance(rgb) + 0.05)
  return Math.max(a, b) / Math.min(a, b)
}

function luminance(rgb: Rgb): number {
  const [red = 0, green = 0, blue = 0] = rgb.map((part) =>
    part <= 10 ? part / 255 / 12.92 : ((part / 255 + 0.055) / 1.055) ** 2.4,
  )
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue
}
