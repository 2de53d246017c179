import { Button, Title } from '@mantine/core'
import { IconArrowLeft, IconDownload } from '@tabler/icons-react'
import { Suspense, type ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import { usePageHeading } from '../../shell/page.tsx'
import { downloadAddress, folderAddress, isTextPath } from '../page/addresses.ts'
import { Placeholder } from './file-query.tsx'
import { FileContent } from './file-content.tsx'
import styles from './view.module.css'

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
        <FileContent key={path} path={path} name={name} />
      </Suspense>
    </>
  )
}
