import { renderToString } from 'katex'
import type { Formula } from './markdown-html.ts'

/** Returns a formula as HTML; null if KaTeX cannot read it. MathML alone needs no fonts. */
export function typeset(
  { tex, isDisplay }: Formula,
  output: 'mathml' | 'htmlAndMathml' = 'htmlAndMathml',
): string | null {
  // KaTeX lacks this environment of MathJax, which Jupyter uses.
  const known = tex.replaceAll(/(\\(?:begin|end)\{)eqnarray/g, '$1align')
  try {
    // Without `trust`, a formula can contain neither links nor pictures.
    const options = {
      trust: false,
      strict: false,
      maxSize: 20,
      macros: { '\\label': '\\@firstoftwo{}' },
    }
    return renderToString(known, { ...options, output, displayMode: isDisplay })
  } catch {
    return null
  }
}
