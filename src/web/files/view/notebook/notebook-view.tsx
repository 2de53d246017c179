import { VisuallyHidden } from '@mantine/core'
import { useMemo, type ReactNode } from 'react'
import { Notes } from '../notes.tsx'
import { Code } from '../text/code.tsx'
import { RawText } from '../text/raw-text.tsx'
import shared from '../view.module.css'
import styles from './notebook.module.css'
import { type CellOutput, parseNotebook } from './parse-notebook.ts'
import { Omitted, Picture } from './picture.tsx'
import { RichText } from './rich-text.tsx'

export function NotebookView({
  text,
  path,
  name,
}: {
  text: string
  path: string
  name: string
}): ReactNode {
  const notebook = useMemo(() => parseNotebook(text), [text])
  if (notebook === null) {
    return (
      <>
        <Notes notes={['This file is not a valid notebook of format 4, so it appears as text.']} />
        <RawText start={{ text, isWhole: true }} name={name} />
      </>
    )
  }
  return (
    <div className={shared['panel']}>
      {notebook.cells.map(({ kind, source, count, outputs, attachments }, n) => (
        <section key={n} aria-label={`Cell ${n + 1}`} className={styles['cell']}>
          {kind === 'markdown' ? (
            <RichText format="markdown" text={source} path={path} attachments={attachments} />
          ) : (
            <div className={styles['code']}>
              <span className={styles['count']}>{count !== null && `[${count}]`}</span>
              <pre tabIndex={0}>
                <Code text={source} language={kind === 'code' ? notebook.language : ''} />
              </pre>
            </div>
          )}
          {outputs.map((output, at) => (
            <div key={at} className={styles['output']}>
              <Output output={output} path={path} cell={n + 1} />
            </div>
          ))}
        </section>
      ))}
    </div>
  )
}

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
