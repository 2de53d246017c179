import { Alert, Group, Modal } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import type { z } from 'zod'
import type { diskResponse } from '../../api/disks/disks.ts'
import { useRead } from '../api/use-read.ts'
import { formatBytes, formatBytesOf } from '../../system/formats/format-usage.ts'
import { SmallButton } from '../shell/buttons.tsx'
import { UsageBar } from '../shell/usage-bar.tsx'
import { Largest } from './largest.tsx'

const TITLE = 'What takes the space'
const WARNING = { mb: 'md', color: 'var(--atelier-warn)', role: 'status' } as const

/** The use of the home directory against its quota or the free space. With `isAlert`, it shows only warnings, also for teams. */
export function DiskUse({ isAlert = false }: { isAlert?: boolean }): ReactNode {
  const [isOpen, setOpen] = useState(false)
  const { data } = useRead<z.output<typeof diskResponse>>(['disk'], '/files/disk', {
    refetchOnWindowFocus: true,
    // Only during a warning, because regular requests keep a helper running.
    refetchInterval: ({ state }) =>
      (state.data?.warning ?? state.data?.teamWarnings?.[0]) ? 20_000 : false,
  })
  if (!data?.use) return null
  const { bytes, fileSystem } = data.use
  const used = bytes ? `${formatBytesOf(bytes.used, bytes.limit)} used` : ''
  const isFreeLess = !bytes?.limit || fileSystem.free < bytes.limit - bytes.used
  const free = isFreeLess ? `${formatBytes(fileSystem.free)} free on its disk` : ''
  const row = (
    <Group mt={isAlert ? 0 : 'lg'} gap="sm" fz="sm" justify="space-between">
      <UsageBar used={bytes?.used ?? 0} limit={bytes?.limit ?? null}>
        Home directory: {[used, free].filter(Boolean).join(', ')}
      </UsageBar>
      <SmallButton onClick={() => setOpen(true)}>{TITLE}</SmallButton>
      <Modal opened={isOpen} onClose={() => setOpen(false)} title={TITLE} size="lg">
        <Largest />
      </Modal>
    </Group>
  )
  if (!isAlert) return row
  return (
    <>
      {data.warning && (
        <Alert {...WARNING} title={data.warning.text}>
          {row}
        </Alert>
      )}
      {data.teamWarnings?.map(({ text }) => (
        <Alert {...WARNING} key={text} title={text} />
      ))}
    </>
  )
}
