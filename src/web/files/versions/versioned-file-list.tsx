import { Anchor, Group, Skeleton, Stack, Switch, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { Link } from 'wouter'
import type { VersionedFiles } from '../../../ides/jupyter/file-versions.ts'
import { formatCount } from '../../../system/formats/format-count.ts'
import { useHome } from '../../api/queries.ts'
import { useChange, useRead } from '../../api/use-read.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import { useNow } from '../../live/use-now.ts'
import { Ago } from '../../shell/ago.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { Hint } from '../../shell/texts.ts'
import { shortPath } from '../home-paths.ts'
import { versionsAddress } from '../page/addresses.ts'
import { FOLDERS } from '../page/folder-query.ts'
import { ClearButton } from './clear-button.tsx'
import styles from './versions.module.css'

/** The files that have versions, also those that are gone, and the switch for earlier versions. */
export function VersionedFileList(): ReactNode {
  const home = useHome()
  const now = useNow(60_000)
  const { data, error, refetch } = useRead<VersionedFiles & { readonly maxBytes: number }>(
    [...FOLDERS, 'history'],
    '/files/history',
    { staleTime: 0 },
  )
  const configure = useChange(FOLDERS, (api, isOff: boolean) =>
    api.request('PUT', '/files/history', { body: { isOff } }),
  )
  if (error !== null)
    return <LoadProblem title="The versions could not be loaded" error={error} onRetry={refetch} />
  if (data === undefined) return <Skeleton height={120} radius="md" aria-hidden />
  const { items, isOff, maxBytes } = data
  const onError = (cause: Error) => showProblem('The setting could not be changed', cause)
  return (
    <Stack>
      <Text>
        {maxBytes === 0
          ? 'Your administrator has turned off earlier versions.'
          : `JupyterLab and Notebook keep what a save replaces, for up to 30 days and ${formatBytes(maxBytes)}.`}{' '}
        Only you can read your versions.
      </Text>
      <Group justify="space-between">
        {maxBytes > 0 && (
          <Switch
            label="Keep earlier versions"
            checked={!isOff}
            onChange={(event) => configure.mutate(!event.currentTarget.checked, { onError })}
          />
        )}
        {items.length > 0 && <ClearButton name="all files" />}
      </Group>
      {items.length === 0 && <Text c="dimmed">No file has versions.</Text>}
      <ul className={styles['list']}>
        {items.map(({ path, name, count, size, keptAt, missing }) => (
          <li key={path}>
            <div className={styles['what']}>
              <Anchor component={Link} href={versionsAddress(path)}>
                {shortPath(name, home)}
              </Anchor>
              <Hint>
                {formatCount(count, 'version')}, {formatBytes(size)}, last kept{' '}
                <Ago time={keptAt} now={now} />.{missing && ' The file was moved or deleted.'}
              </Hint>
            </div>
          </li>
        ))}
      </ul>
    </Stack>
  )
}
