import { useQuery } from '@tanstack/react-query'
import { useMemo, type ReactNode } from 'react'
import './code.css'

/** Plain text never needs the highlighter. */
const PLAIN = new Set(['', 'csv', 'dat', 'err', 'log', 'out', 'psv', 'tab', 'tsv', 'txt'])

/** Code, which appears at once and gets its colours when the highlighter has loaded. */
export function Code({ text, language }: { text: string; language: string }): ReactNode {
  const { data: highlight } = useQuery({
    queryKey: ['highlighter'],
    queryFn: async () => (await import('./highlight.ts')).highlight,
    enabled: !PLAIN.has(language),
    staleTime: Infinity,
  })
  const html = useMemo(() => highlight?.(text, language) ?? null, [highlight, text, language])
  return html === null ? <code>{text}</code> : <code dangerouslySetInnerHTML={{ __html: html }} />
}
