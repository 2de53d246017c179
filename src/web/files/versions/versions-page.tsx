import { Button, Title } from '@mantine/core'
import { IconArrowLeft } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { Link, useSearch } from 'wouter'
import { usePageHeading } from '../../shell/page.tsx'
import { isTextPath, versionsAddress } from '../page/addresses.ts'
import head from '../view/view.module.css'
import { FileVersionList } from './file-version-list.tsx'
import { VersionedFileList } from './versioned-file-list.tsx'

/** The versions of the file that `?path=` in the address names, or else all files that have versions. */
export function VersionsPage(): ReactNode {
  const path = new URLSearchParams(useSearch()).get('path')
  const name = path !== null && isTextPath(path) ? (path.split('/').at(-1) ?? path) : 'this file'
  const title = path === null ? 'Versions' : `Versions of ${name}`
  const heading = usePageHeading(title)
  return (
    <>
      <div className={head['head']}>
        <Title order={1} size="h3" ref={heading} tabIndex={-1}>
          {title}
        </Title>
        <Button
          component={Link}
          href={path === null ? '/files' : versionsAddress()}
          variant="default"
          leftSection={<IconArrowLeft size={18} />}
        >
          {path === null ? 'Files' : 'All versions'}
        </Button>
      </div>
      {path === null ? <VersionedFileList /> : <FileVersionList path={path} name={name} />}
    </>
  )
}
