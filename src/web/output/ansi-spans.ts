import Anser from 'anser'
import { ANSI_NAMES, parseColour, GROUNDS } from './ansi-colours.ts'
import { toCss, inkOn, readableOn } from './contrast.ts'
import { shownLine } from './escape-sequences.ts'

/** A text style with a CSS class. */
type SpanStyle = 'bold' | 'dim' | 'italic' | 'underline' | 'strikethrough'

export interface Span {
  readonly text: string
  readonly styles: readonly SpanStyle[]
  /** The name of a standard colour, which has a CSS class; null for another colour or none. */
  readonly colour: string | null
  /** Any other colour in CSS syntax, adjusted to be readable in each colour scheme. */
  readonly ink: { readonly light: string; readonly dark: string } | null
  /** The background colour; `ink` is then the same in both schemes. */
  readonly ground: string | null
}

// Corrects the types of anser: colours are null for text without colours.
type Colours = Readonly<Record<'fg' | 'bg' | 'fg_truecolor' | 'bg_truecolor', string | null>>

const STYLES = new Set<string>(['bold', 'dim', 'italic', 'underline', 'strikethrough'])

/** Splits a line into styled parts; `before` are the styles at its start. Only `text` contains user data. */
export function parseSpans(line: string, before = ''): readonly Span[] {
  const shown = shownLine(line)
  const text = before + shown
  if (!text.includes('\u001b')) return shown === '' ? [] : [plainSpan(shown)]
  return Anser.ansiToJson(text, { json: true, use_classes: true, remove_empty: true }).map(spanOf)
}

function spanOf(entry: Anser.AnserJsonEntry): Span {
  const colours: Colours = entry
  const { fg, bg } = colours
  const styles = entry.decorations.filter((style) => STYLES.has(style)) as SpanStyle[]
  const ground = parseColour(bg, colours.bg_truecolor)
  const front = parseColour(fg, colours.fg_truecolor)
  const look = { text: entry.content, styles: [...new Set(styles)] }
  if (ground !== null) {
    const ink = toCss(readableOn(ground, front ?? inkOn(ground)))
    return { ...look, colour: null, ink: { light: ink, dark: ink }, ground: toCss(ground) }
  }
  const named = ANSI_NAMES.find((name) => `ansi-${name}` === fg)
  if (front === null || named !== undefined) {
    return { ...look, colour: named ?? null, ink: null, ground: null }
  }
  const ink = {
    light: toCss(readableOn(GROUNDS.light, front)),
    dark: toCss(readableOn(GROUNDS.dark, front)),
  }
  return { ...look, colour: null, ink, ground: null }
}

function plainSpan(text: string): Span {
  return { text, styles: [], colour: null, ink: null, ground: null }
}
