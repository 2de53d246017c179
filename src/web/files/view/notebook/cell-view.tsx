import { VisuallyHidden } from '@mantine/core'
import { memo, type ReactNode } from 'react'
import { Code } from '../text/code.tsx'
import type { PlacedCell } from './notebook-parts.ts'
import styles from './notebook.module.css'
import type { CellOutput } from './parse-notebook.ts'
import { Omitted, Picture } from './picture.tsx'
import { RichText } from './rich-text.tsx'

/** A cell with its first `outputCount` outputs. `data-part` marks each part, so that it can get the focus. */
export const CellView = memo(function CellView({
  cell: { kind, source, count, outputs, attachments },
  number,
  firstPart,
  outputCount,
  language,
  path,
}: PlacedCell & {
  number: number
  outputCount: number
  language: string
  path: string
}): ReactNode {
  return (
    <section aria-label={`Cell ${number}`} className={styles['cell']} data-part={firstPart}>
      {kind === 'markdown' ? (
        <RichText format="markdown" text={source} path={path} attachments={attachments} />
      ) : (
        <div className={styles['code']}>
          <span className={styles['count']}>{count !== null && `[${count}]`}</span>
          <pre tabIndex={0}>
            <Code text={source} language={kind === 'code' ? language : ''} />
          </pre>
        </div>
      )}
      {outputs.slice(0, outputCount).map((output, index) => (
        <div key={index} className={styles['output']} data-part={firstPart + 1 + index}>
          <Output output={output} path={path} cell={number} />
        </div>
      ))}
    </section>
  )
})

function Output({
  output,
  path,
  cell,
}: {
  output: CellOutput
  path: string
  cell: number
}): ReactNode {
  switch (output.kind) {
    case 'picture':
      return <Picture url={output.url} alt={`Output of cell ${cell}`} name="" />
    case 'omitted':
      return <Omitted what={output.what} />
    case 'markdown':
    case 'latex':
      return <RichText format={output.kind} text={output.text} path={path} />
    case 'html': {
      const plain = output.plain !== '' && <pre tabIndex={0}>{output.plain}</pre>
      return <RichText format="html" text={output.html} path={path} fallback={plain} />
    }
    case 'text':
      return (
        <pre tabIndex={0} data-error={output.isError}>
          {output.isError && <VisuallyHidden>Error output: </VisuallyHidden>}
          {output.text}
        </pre>
      )
  }
}
