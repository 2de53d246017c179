/** A colour as red, green and blue, 0 to 255 each. */
export type Rgb = readonly [red: number, green: number, blue: number]

const MIN_CONTRAST = 4.6
const BLACK: Rgb = [0, 0, 0]
const WHITE: Rgb = [255, 255, 255]

/** Computes the contrast of two colours as defined by WCAG 2.2, 1 to 21. */
export function contrastRatio(a: Rgb, b: Rgb): number {
  const [dark, light] = [luminance(a), luminance(b)].toSorted((x, y) => x - y) as [number, number]
  return (light + 0.05) / (dark + 0.05)
}

/** Makes a colour just light or dark enough to be readable on `ground`. */
export function readableOn(ground: Rgb, colour: Rgb): Rgb {
  const towards = inkOn(ground)
  for (let part = 0; part < 1; part += 0.05) {
    const mixed = mix(colour, towards, part)
    if (contrastRatio(mixed, ground) >= MIN_CONTRAST) return mixed
  }
  return towards
}

/** Returns black or white, whichever has more contrast on `ground`. */
export function inkOn(ground: Rgb): Rgb {
  return contrastRatio(ground, BLACK) > contrastRatio(ground, WHITE) ? BLACK : WHITE
}

export function toCss([red, green, blue]: Rgb): string {
  return `rgb(${red} ${green} ${blue})`
}

function mix(a: Rgb, b: Rgb, part: number): Rgb {
  const channel = (at: 0 | 1 | 2): number => Math.round(a[at] + (b[at] - a[at]) * part)
  return [channel(0), channel(1), channel(2)]
}

function luminance(colour: Rgb): number {
  const [red = 0, green = 0, blue = 0] = colour.map((value) => {
    const share = value / 255
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4
  })
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue
}
