import { CloseButton, Group, Progress, Text } from '@mantine/core'
import type { ReactNode } from 'react'
import { formatCount } from '../../../system/formats/format-count.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import { TinyButton } from '../../shell/buttons.tsx'
import { Hint } from '../../shell/texts.ts'
import styles from '../page/page.module.css'
import { isRunning, type Upload, type UploadQueue } from './upload-queue.ts'

/** How many uploads are shown one by one. */
const MAX_UPLOADS = 20

export function UploadPanel({
  uploads,
  queue,
}: {
  uploads: readonly Upload[]
  queue: UploadQueue
}): ReactNode {
  if (uploads.length === 0) return null
  const done = uploads.filter(({ state }) => state === 'done').length
  const existing = uploads.filter(({ state }) => state === 'exists')
  const binless = uploads.filter(({ state }) => state === 'binless')
  const failed = uploads.filter(({ state }) => state === 'failed')
  const size = uploads.reduce((total, each) => total + each.size, 0)
  const sent = uploads.reduce((total, each) => total + Math.min(each.sent, each.size), 0)
  const percent = size === 0 ? (100 * done) / uploads.length : (100 * sent) / size
  const isOver = !uploads.some((each) => isRunning(each) || each.state === 'waiting')
  const shown = [...existing, ...binless, ...failed, ...uploads.filter(isRunning)]
  const all = (list: readonly Upload[]): ReadonlySet<number> => new Set(list.map(({ key }) => key))
  return (
    <section aria-label="Uploads" className={styles['uploads']}>
      <Group justify="space-between" wrap="nowrap">
        <Text fw={600} role="status">
          {!isOver
            ? `Uploading: ${done} of ${formatCount(uploads.length, 'file')} done`
            : done === uploads.length
              ? `Uploaded ${formatCount(done, 'file')}`
              : `Uploaded ${done} of ${formatCount(uploads.length, 'file')}`}
        </Text>
        <CloseButton
          aria-label={isOver ? 'Close the list of uploads' : 'Cancel all uploads'}
          title={isOver ? 'Close' : 'Cancel all'}
          onClick={() => queue.remove(all(uploads))}
        />
      </Group>
      <Progress value={percent} aria-label="Progress of all uploads" my="xs" />
      <Hint>
        {formatBytes(sent)} of {formatBytes(size)}
      </Hint>
      {existing.length > 1 && (
        <Group gap="xs" mt="xs">
          <Text size="sm">
            {existing.length} files exist already. “Replace” puts them into the bin.
          </Text>
          <SmallButton onClick={() => queue.retry(all(existing), { replace: 'bin' })}>
            Replace all
          </SmallButton>
          <SmallButton onClick={() => queue.remove(all(existing))}>Skip all</SmallButton>
        </Group>
      )}
      {binless.length > 1 && (
        <Group gap="xs" mt="xs">
          <Text size="sm">The bin cannot take {binless.length} files.</Text>
          <SmallButton onClick={() => queue.retry(all(binless), { replace: true })}>
            Overwrite all for good
          </SmallButton>
          <SmallButton onClick={() => queue.remove(all(binless))}>Cancel all</SmallButton>
        </Group>
      )}
      {failed.length > 1 && (
        <Group gap="xs" mt="xs">
          <Text size="sm">{failed.length} uploads failed.</Text>
          <SmallButton onClick={() => queue.retry(all(failed))}>Try all again</SmallButton>
          <SmallButton onClick={() => queue.remove(all(failed))}>Cancel all</SmallButton>
        </Group>
      )}
      <ul className={styles['uploadList']}>
        {shown.slice(0, MAX_UPLOADS).map((upload) => (
          <UploadRow key={upload.key} upload={upload} queue={queue} />
        ))}
      </ul>
      {shown.length > MAX_UPLOADS && <Hint>And {shown.length - MAX_UPLOADS} more</Hint>}
    </section>
  )
}

function UploadRow({ upload, queue }: { upload: Upload; queue: UploadQueue }): ReactNode {
  const { key, name, size, sent, state, problem } = upload
  const only = new Set([key])
  return (
    <li>
      <span className={styles['uploadName']}>{name}</span>
      <Text span size="sm" c={state === 'failed' ? 'var(--mantine-color-error)' : 'dimmed'}>
        {state === 'running' && `${Math.floor((100 * sent) / Math.max(size, 1))} %`}
        {state === 'reconnecting' && 'Waiting for the server. The upload continues automatically.'}
        {state === 'exists' && 'This file exists already. “Replace” puts it into the bin.'}
        {state === 'binless' && 'The old file is on a file system without a bin.'}
        {state === 'failed' && problem}
      </Text>
      {state === 'exists' && (
        <SmallButton
          label={`Replace ${name}`}
          onClick={() => queue.retry(only, { replace: 'bin' })}
        >
          Replace
        </SmallButton>
      )}
      {state === 'binless' && (
        <SmallButton
          label={`Overwrite for good: ${name}`}
          onClick={() => queue.retry(only, { replace: true })}
        >
          Overwrite for good
        </SmallButton>
      )}
      {state === 'failed' && (
        <SmallButton label={`Try again: ${name}`} onClick={() => queue.retry(only)}>
          Try again
        </SmallButton>
      )}
      <SmallButton
        label={`${state === 'exists' ? 'Skip' : 'Cancel'} ${name}`}
        onClick={() => queue.remove(only)}
      >
        {state === 'exists' ? 'Skip' : 'Cancel'}
      </SmallButton>
    </li>
  )
}

function SmallButton({
  label,
  onClick,
  children,
}: {
  label?: string
  onClick: () => void
  children: ReactNode
}): ReactNode {
  return (
    <TinyButton onClick={onClick} {...(label !== undefined && { 'aria-label': label })}>
      {children}
    </TinyButton>
  )
}
