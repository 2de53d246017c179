import { Text } from '@mantine/core'
import { type ReactNode, use, useState } from 'react'
import { pageLater } from '../../shell/load-later.tsx'
import { chooseView, extensionOf } from './choose-view.ts'
import { FileAddress } from './file-query.tsx'
import { TextFile } from './text/text-file.tsx'
import styles from './view.module.css'

const ParquetView = pageLater(async () => (await import('./parquet/parquet-view.tsx')).ParquetView)
const WorkbookView = pageLater(
  async () => (await import('./workbook/workbook-view.tsx')).WorkbookView,
)

/** Shows a file in the form that fits its name. */
export function FileContent({ path, name }: { path: string; name: string }): ReactNode {
  const extension = extensionOf(name)
  if (chooseView(name) === 'picture') return <Picture path={path} name={name} />
  if (extension === 'xlsx' || extension === 'xlsm') return <WorkbookView path={path} />
  if (extension === 'parquet' || extension === 'pq') return <ParquetView path={path} />
  return <TextFile path={path} name={name} />
}

/** In an image element, an SVG file cannot run scripts or load anything. */
function Picture({ path, name }: { path: string; name: string }): ReactNode {
  const addressOf = use(FileAddress)
  const [failed, setFailed] = useState(false)
  if (failed) return <Text>This picture cannot be shown. Download it instead.</Text>
  return (
    <img
      src={addressOf(path)}
      alt={name}
      className={styles['picture']}
      onError={() => setFailed(true)}
    />
  )
}
