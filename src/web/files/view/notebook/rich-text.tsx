import { useMemo, type ReactNode } from 'react'
import shared from '../view.module.css'
import { inertHtml } from './inert-html.tsx'
import type { Origin } from './link-targets.ts'
import { latexHtml, markdownHtml } from './markdown-html.ts'
import styles from './notebook.module.css'
import { Omitted } from './picture.tsx'

const CONVERTERS = {
  markdown: markdownHtml,
  latex: latexHtml,
  html: (html: string) => ({ html, formulas: [] }),
}

/** Markdown, LaTeX or HTML as inert content, with marks for what is left out. */
export function RichText({
  format,
  text,
  path,
  attachments,
  fallback,
}: Origin & {
  format: keyof typeof CONVERTERS
  text: string
  /** Appears if nothing of the text remains. */
  fallback?: ReactNode
}): ReactNode {
  const { content, isEmpty, omitted } = useMemo(
    () => inertHtml(CONVERTERS[format](text), { path, ...(attachments && { attachments }) }),
    [format, text, path, attachments],
  )
  return (
    <div className={styles['rich']}>
      {!isEmpty && content}
      {omitted.length > 0 && <Omitted what={omitted.join(', ')} />}
      {isEmpty && fallback}
    </div>
  )
}

export function MarkdownView({ text, path }: { text: string; path: string }): ReactNode {
  return (
    <div className={shared['panel']}>
      <RichText format="markdown" text={text} path={path} />
    </div>
  )
}
