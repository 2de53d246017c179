import { Marked } from 'marked'

/**
 * Code, escapes and formulas, in one pattern so that the earliest wins. As in Pandoc, `$` opens a formula only if no digit
 * follows the closing `$`, so that "$5 and $6" stays text.
 */
const SPANS = new RegExp(
  [
    /^[ \t>]*(?<fence>```+|~~~+)[^`\n]*\n[^]*?(?:^[ \t>]*\k<fence>|(?![^]))/,
    /(?<ticks>`+)(?:(?!\n\n)[^])+?\k<ticks>/,
    /\$\$(?<display>[^]+?)\$\$/,
    /\\\\\[(?<bracketed>[^]+?)\\\\\]/,
    /\\\\\((?<parenthesised>.+?)\\\\\)/,
    /(?<environment>\\begin\{(?<name>[a-zA-Z]+\*?)\}[^]+?\\end\{\k<name>\})/,
    /\\[\\$`]/,
    /\$(?<inline>(?:[^$`\\\n]|\\.|\n(?!\n))+)\$(?!\d)/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gm',
)
/** Stands for a formula while the Markdown is parsed. Its characters are of Unicode's private use area. */
const MARK = /\ue000(\d+)\ue001/g

/** HTML that is not yet safe, and the formulas that its marks stand for. */
export interface Markup {
  readonly html: string
  readonly formulas: readonly Formula[]
}

export interface Formula {
  /** The formula as it was written, with its delimiters. */
  readonly source: string
  readonly tex: string
  readonly isDisplay: boolean
}

const marked = new Marked({
  renderer: { checkbox: ({ checked }) => (checked ? '☑ ' : '☐ ') },
})

/** Converts Markdown to HTML. Formulas are taken out first, so that their `*`, `_` and `|` mean nothing to Markdown. */
export function markdownHtml(markdown: string): Markup {
  const { text, formulas } = withoutFormulas(markdown)
  return { html: marked.parse(text, { async: false }), formulas }
}

/** Converts an output in LaTeX, which is text with formulas, to HTML. */
export function latexHtml(latex: string): Markup {
  const delimited = latex.replaceAll(/(?<!\\)\\[[\]]/g, '$$$$').replaceAll(/(?<!\\)\\[()]/g, '$$')
  const { text, formulas } = withoutFormulas(delimited)
  return { html: `<p>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</p>`, formulas }
}

/** Splits a text of the HTML at the marks of its formulas. */
export function splitAtFormulas(text: string, { formulas }: Markup): readonly (string | Formula)[] {
  return text.split(MARK).map((part, n) => (n % 2 === 0 ? part : (formulas[Number(part)] ?? '')))
}

function withoutFormulas(written: string): { text: string; formulas: readonly Formula[] } {
  const formulas: Formula[] = []
  const text = written.replaceAll(SPANS, (source: string, ...rest: unknown[]) => {
    const groups = rest.at(-1) as Readonly<Record<string, string | undefined>>
    const inline = groups['inline'] ?? groups['parenthesised']
    const tex = inline ?? groups['display'] ?? groups['bracketed'] ?? groups['environment']
    if (tex === undefined) return source
    formulas.push({ source, tex, isDisplay: inline === undefined })
    return `\ue000${formulas.length - 1}\ue001`
  })
  return { text, formulas }
}
