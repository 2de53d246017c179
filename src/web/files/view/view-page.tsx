import { Button, Text, Title } from '@mantine/core'
import { IconArrowLeft, IconDownload } from '@tabler/icons-react'
import { Suspense, useState, type ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import { pageLater } from '../../shell/load-later.tsx'
import { usePageHeading } from '../../shell/page.tsx'
import { contentAddress, downloadAddress, folderAddress, isTextPath } from '../page/addresses.ts'
import { Placeholder } from './file-query.tsx'
import { TextFile } from './text/text-file.tsx'
import { extensionOf, chooseView } from './choose-view.ts'
import styles from './view.module.css'

const ParquetView = pageLater(async () => (await import('./parquet/parquet-view.tsx')).ParquetView)
const WorkbookView = pageLater(
  async () => (await import('./workbook/workbook-view.tsx')).WorkbookView,
)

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
      <Suspense fallback={<Placeholder />}>
        <Content key={path} path={path} name={name} />
      </Suspense>
    </>
  )
}

function Content({ path, name }: { path: string; name: string }): ReactNode {
  const extension = extensionOf(name)
  if (chooseView(name) === 'picture') return <Picture path={path} name={name} />
  if (extension === 'xlsx' || extension === 'xlsm') return <WorkbookView path={path} />
  if (extension === 'parquet' || extension === 'pq') return <ParquetView path={path} />
  return <TextFile path={path} name={name} />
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
