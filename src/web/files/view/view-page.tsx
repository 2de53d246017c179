import { Button, Skeleton, Text, Title, VisuallyHidden } from '@mantine/core'
import { IconArrowLeft, IconDownload } from '@tabler/icons-react'
import { useQuery } from '@tanstack/react-query'
import Markdown, { sanitizer } from 'markdown-to-jsx/react'
import { useState, type ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import { useServices } from '../../api/services.tsx'
import { formatBytes } from '../../format/format-usage.ts'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { usePageHeading } from '../../shell/page.tsx'
import { contentAddress, downloadAddress, folderAddress, isTextPath } from '../page/addresses.ts'
import { parseNotebook, type Cell } from './parse-notebook.ts'
import { parseTable } from './parse-table.ts'
import { TableView } from './table-view.tsx'
import { textOf, viewOf } from './view-of.ts'
import styles from './view.module.css'

const MIB = 1024 * 1024
/** How much of a text or table is loaded. */
const TEXT_BYTES = MIB
/** A notebook can only be shown whole. */
const NOTEBOOK_BYTES = 64 * MIB
const ROWS = 1000

/** Shows a file. `?path=` in the address names it. */
export function ViewPage(): ReactNode {
  const path = new URLSearchParams(useSearch()).get('path') ?? '/'
  const isText = isTextPath(path)
  const name = isText ? (path.split('/').at(-1) ?? path) : 'File'
  const heading = usePageHeading(name)
  const folder = isText ? path.slice(0, path.lastIndexOf('/')) || '/' : null
  return (
    <>
      <div className={styles['head']}>
        <Title order={1} size="h3" ref={heading} tabIndex={-1}>
          {name}
        </Title>
        <Button
          component={Link}
          href={folder === null ? '/files' : folderAddress(folder)}
          variant="default"
          leftSection={<IconArrowLeft size={18} />}
        >
          Folder
        </Button>
        <Button
          component="a"
          href={downloadAddress(path, 'file')}
          download
          leftSection={<IconDownload size={18} />}
        >
          Download
        </Button>
      </div>
      {viewOf(name) === 'picture' ? (
        <Picture key={path} path={path} name={name} />
      ) : (
        <Content key={path} path={path} name={name} />
      )}
    </>
  )
}

/** In an image element, an SVG file cannot run scripts or load anything. */
function Picture({ path, name }: { path: string; name: string }): ReactNode {
  const [failed, setFailed] = useState(false)
  if (failed) return <Text>This picture cannot be shown. Download it instead.</Text>
  return (
    <img
      src={contentAddress(path)}
      alt={name}
      className={styles['picture']}
      onError={() => setFailed(true)}
    />
  )
}

function Content({ path, name }: { path: string; name: string }): ReactNode {
  const { api } = useServices()
  const view = viewOf(name)
  const most = view === 'notebook' ? NOTEBOOK_BYTES : TEXT_BYTES
  const { data, error, refetch } = useQuery({
    queryKey: ['file', path],
    queryFn: ({ signal }) =>
      api.readStart(`/files/content?${new URLSearchParams({ path }).toString()}`, { most, signal }),
    staleTime: 0,
    gcTime: 0,
  })
  if (error !== null) {
    return <LoadProblem title="The file could not be loaded" error={error} onRetry={refetch} />
  }
  if (data === undefined) return <Skeleton height={320} radius="md" aria-hidden />
  const { bytes, size } = data
  const text = textOf(bytes)
  if (text === null) {
    return <Text>This file is not text. Download it to open it in another program.</Text>
  }
  if (size === 0) return <Text c="dimmed">This file is empty.</Text>
  const isWhole = bytes.length === size
  return (
    <>
      {!isWhole && (
        <Text size="sm" c="dimmed" mb="xs">
          The first {formatBytes(bytes.length)} of {formatBytes(size)}.
        </Text>
      )}
      <Shown text={text} name={name} isWhole={isWhole} />
    </>
  )
}

function Shown({
  text,
  name,
  isWhole,
}: {
  text: string
  name: string
  isWhole: boolean
}): ReactNode {
  const view = viewOf(name)
  const cells = view === 'notebook' && isWhole ? parseNotebook(text) : null
  if (cells !== null) return <NotebookView cells={cells} />
  if (view === 'table') return <TableView rows={parseTable(text, ROWS + 1)} most={ROWS} />
  if (view === 'markdown') return <FormattedText text={text} />
  return (
    <pre className={styles['text']} tabIndex={0} role="region" aria-label={`Text of ${name}`}>
      {text}
    </pre>
  )
}

/** The cells of a notebook with their outputs. */
function NotebookView({ cells }: { cells: readonly Cell[] }): ReactNode {
  return (
    <div className={styles['notebook']}>
      {cells.map((cell, n) => (
        <section key={n} aria-label={`Cell ${n + 1}`}>
          {cell.kind === 'markdown' ? (
            <FormattedText text={cell.source} />
          ) : (
            <div className={styles['code']}>
              <span className={styles['count']}>{cell.count !== null && `[${cell.count}]`}</span>
              <pre tabIndex={0}>{cell.source}</pre>
            </div>
          )}
          {cell.outputs.map((output, at) =>
            output.kind === 'picture' ? (
              <img key={at} src={output.url} alt={`Output of cell ${n + 1}`} />
            ) : (
              <pre key={at} tabIndex={0} data-error={output.isError} className={styles['output']}>
                {output.isError && <VisuallyHidden>Error output: </VisuallyHidden>}
                {output.text}
              </pre>
            ),
          )}
        </section>
      ))}
    </div>
  )
}

/**
 * HTML in the text stays text, and pictures must be part of it, so that a file neither adds anything else to the page nor
 * sends requests.
 */
const OPTIONS = {
  disableParsingRawHTML: true,
  forceBlock: true,
  sanitizer: (value: string, tag: string, attribute: string) =>
    tag === 'img' && !value.startsWith('data:image/') ? null : sanitizer(value, tag, attribute),
  overrides: {
    a: { props: { target: '_blank', rel: 'noopener noreferrer' } },
    // The first heading of the page is the name of the file.
    h1: { component: 'h2' },
  },
} as const

/** Markdown as formatted text. */
function FormattedText({ text }: { text: string }): ReactNode {
  return (
    <div className={styles['formatted']}>
      <Markdown options={OPTIONS}>{text}</Markdown>
    </div>
  )
}
