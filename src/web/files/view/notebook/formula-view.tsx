import 'katex/dist/katex.min.css'
import { useMemo, type ReactNode } from 'react'
import type { Formula } from './markdown-html.ts'
import styles from './notebook.module.css'
import { Omitted } from './picture.tsx'
import { typeset } from './typeset.ts'

/** A typeset formula, or its source with a mark if KaTeX cannot read it. */
export function FormulaView({ formula }: { formula: Formula }): ReactNode {
  const html = useMemo(() => typeset(formula), [formula])
  if (html === null) {
    return (
      <>
        <Omitted what="the typeset form of this formula" /> <code>{formula.source}</code>
      </>
    )
  }
  const display = formula.isDisplay ? { className: styles['wide'], tabIndex: 0 } : {}
  return <span {...display} dangerouslySetInnerHTML={{ __html: html }} />
}
