import { NativeSelect, Text } from '@mantine/core'
import { Suspense, useMemo, useState, type ReactNode } from 'react'
import { formatBytes } from '../../../../system/formats/format-usage.ts'
import { pageLater } from '../../../shell/load-later.tsx'
import { NotLoaded, Placeholder, useFileQuery } from '../file-query.tsx'
import { HtmlView } from '../html-view.tsx'
import { Notes } from '../notes.tsx'
import { MIB } from '../ranged-file.ts'
import { extensionOf, chooseView } from '../choose-view.ts'
import styles from '../view.module.css'
import { decodeText, type FileStart } from '../../../../system/formats/decode-text.ts'
import { type Encoding, ENCODINGS, isEncoding } from '../../../../system/formats/encodings.ts'
import { RawText } from './raw-text.tsx'

const TextTableView = pageLater(
  async () => (await import('../table/text-table-view.tsx')).TextTableView,
)
const NotebookView = pageLater(
  async () => (await import('../notebook/notebook-view.tsx')).NotebookView,
)
const MarkdownView = pageLater(async () => (await import('../notebook/rich-text.tsx')).MarkdownView)

/** How much of a text or table is loaded. */
const TEXT_BYTES = MIB
/** A notebook or an HTML page can only be shown whole. */
const DOCUMENT_BYTES = 64 * MIB
/** Extensions that spreadsheets and R also use for tables. */
const MAYBE_TABLES = new Set(['txt', 'dat', 'data'])

const FORMS = {
  table: 'Table',
  notebook: 'Notebook',
  markdown: 'Formatted',
  page: 'Page',
  text: 'Raw text',
}
type Form = keyof typeof FORMS

const ENCODING_CHOICES = Object.entries(ENCODINGS).map(([value, each]) => ({
  value,
  label: 'script' in each ? `${each.name} (${each.script})` : each.name,
}))

interface Named {
  readonly path: string
  readonly name: string
}

/** A file that may be text: a table, a notebook, Markdown, code or anything else. */
export function TextFile({ path, name }: Named): ReactNode {
  const most = ['notebook', 'page'].includes(chooseView(name)) ? DOCUMENT_BYTES : TEXT_BYTES
  const query = useFileQuery(path, 'text', async (readPart) => {
    const { bytes, size } = await readPart({ from: 0, most })
    return { start: { bytes, isWhole: bytes.length === size }, size }
  })
  if (query.data === undefined) return <NotLoaded query={query} />
  if (query.data.size === 0) return <Text c="dimmed">This file is empty.</Text>
  return <Decoded path={path} name={name} {...query.data} />
}

function Decoded({
  path,
  name,
  start,
  size,
}: Named & { start: FileStart; size: number }): ReactNode {
  const forms = formsOf(name, start)
  const [form, setForm] = useState(forms[0])
  const [chosen, setChosen] = useState<Encoding>()
  const decoded = useMemo(
    () => ({ ...decodeText(start, chosen), isWhole: start.isWhole }),
    [start, chosen],
  )
  const { encoding } = decoded
  const encodingField = (
    <NativeSelect
      key="encoding"
      label="Encoding"
      data={ENCODING_CHOICES}
      value={encoding}
      onChange={({ currentTarget: { value } }) => isEncoding(value) && setChosen(value)}
    />
  )
  if (!decoded.isText) {
    return (
      <div className={styles['viewer']}>
        {encodingField}
        <Text className={styles['content']}>
          This file is not text. Download it to open it in another program, or choose another
          encoding, such as UTF-16 LE.
        </Text>
      </div>
    )
  }
  const notes = [
    chosen === undefined &&
      !encoding.startsWith('utf') &&
      `This file is not UTF-8, so the page assumes ${ENCODINGS[encoding].name}. If letters look wrong, choose another encoding.`,
    decoded.problem,
    !start.isWhole &&
      `This page loads only the first ${formatBytes(start.bytes.length)} of ${formatBytes(size)}.`,
  ].filter((note) => typeof note === 'string')
  return (
    <div className={styles['viewer']}>
      {forms.length > 1 && (
        <NativeSelect
          label="Show as"
          data={forms.map((value) => ({ value, label: FORMS[value] }))}
          value={form}
          onChange={({ currentTarget: { value } }) => setForm(forms.find((each) => each === value))}
        />
      )}
      {form !== 'notebook' && encodingField}
      <Suspense fallback={<Placeholder />}>
        {form === 'table' ? (
          <TextTableView start={decoded} extension={extensionOf(name)} notes={notes} />
        ) : (
          <div className={styles['content']}>
            <Notes notes={notes} />
            {form === 'notebook' && <NotebookView text={decoded.text} path={path} name={name} />}
            {form === 'markdown' && <MarkdownView text={decoded.text} path={path} />}
            {form === 'page' && <HtmlView text={decoded.text} name={name} />}
            {form === 'text' && <RawText start={decoded} name={name} />}
          </div>
        )}
      </Suspense>
    </div>
  )
}

/** Returns the ways to show a file, with the default first. */
function formsOf(name: string, { isWhole }: FileStart): readonly Form[] {
  const view = chooseView(name)
  if (view === 'table') return ['table', 'text']
  if ((view === 'notebook' || view === 'markdown' || view === 'page') && isWhole)
    return [view, 'text']
  return MAYBE_TABLES.has(extensionOf(name)) ? ['text', 'table'] : ['text']
}
