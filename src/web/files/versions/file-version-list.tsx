import { Button, Group, Skeleton, Stack, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link, useLocation } from 'wouter'
import type { NamedPath } from '../../../files/protocol.ts'
import type { FileVersion, FileVersions } from '../../../ides/jupyter/file-versions.ts'
import { useChange, useRead } from '../../api/use-read.ts'
import { formatExactly } from '../../format/format-moment.ts'
import { SmallButton } from '../../shell/buttons.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { viewAddress } from '../page/addresses.ts'
import { FOLDERS } from '../page/folder-query.ts'
import { ClearButton } from './clear-button.tsx'
import styles from './versions.module.css'

/** The unsaved and earlier versions of one file. */
export function FileVersionList({ path, name }: { path: string; name: string }): ReactNode {
  const { data, error, refetch } = useRead<FileVersions>(
    [...FOLDERS, 'versions', path],
    `/files/versions?${new URLSearchParams({ path }).toString()}`,
    { staleTime: 0 },
  )
  if (error !== null)
    return <LoadProblem title="The versions could not be loaded" error={error} onRetry={refetch} />
  if (data === undefined) return <Skeleton height={120} radius="md" aria-hidden />
  return (
    <Stack>
      {data.notes.map((note) => (
        <Text key={note}>{note}</Text>
      ))}
      <ul className={styles['list']}>
        {data.items.map((version) => (
          <VersionRow key={version.id} path={path} version={version} />
        ))}
      </ul>
      {data.items.some(({ kind }) => kind === 'earlier') && (
        <Group justify="flex-end">
          <ClearButton path={path} name={name} />
        </Group>
      )}
    </Stack>
  )
}

function VersionRow({ path, version }: { path: string; version: FileVersion }): ReactNode {
  const [, navigate] = useLocation()
  const { id, kind, savedAt, summary, changes } = version
  const time = formatExactly(savedAt)
  const copy = useChange(FOLDERS, (api) =>
    api.request<NamedPath>('POST', '/files/versions/copy', { body: { path, id } }),
  )
  const openCopy = () =>
    copy.mutate(undefined, {
      onSuccess: (created) => navigate(viewAddress(created.path)),
      onError: (error) => showProblem('The version could not be copied', error),
    })
  return (
    <li>
      <details className={styles['what']}>
        <summary>
          <strong>{kind === 'unsaved' ? `${time}, not saved` : time}</strong>
          <Text size="sm">{summary}</Text>
        </summary>
        {changes.map(({ title, lines }, index) => (
          <div key={index}>
            <Text size="sm" fw={600} mt="xs">
              {title}
            </Text>
            {lines.map((line, number) => (
              <pre key={number} className={styles['line']} data-sign={line.charAt(0)}>
                {line}
              </pre>
            ))}
          </div>
        ))}
      </details>
      <Button
        size="compact-md"
        fz="sm"
        variant="default"
        component={Link}
        href={viewAddress(version.path)}
        aria-label={`View: ${time}`}
      >
        View
      </Button>
      <SmallButton loading={copy.isPending} aria-label={`Open as copy: ${time}`} onClick={openCopy}>
        Open as copy
      </SmallButton>
    </li>
  )
}
