import { Skeleton, Stack, Text } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { JobView } from '../../api/job-view.ts'
import { useServices } from '../../api/services.tsx'
import { parseNotebook } from '../../files/view/notebook/parse-notebook.ts'
import { decodeText } from '../../../system/formats/decode-text.ts'
import { RawText } from '../../files/view/text/raw-text.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'

/** The text of a job's file as it was submitted. Of a notebook, it shows the code. */
export function SubmittedText({ job: { id, kind, script } }: { job: JobView }): ReactNode {
  const { api } = useServices()
  const { data, error, refetch } = useQuery({
    queryKey: ['job-text', id],
    staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const path = `/jobs/${encodeURIComponent(id)}/text`
      const { base64 } = await api.request<{ base64: string | null }>('GET', path, { signal })
      return base64 === null ? null : textOf(base64, kind)
    },
  })
  if (error !== null) {
    return <LoadProblem title="The text could not be loaded" error={error} onRetry={refetch} />
  }
  if (data === undefined) return <Skeleton height={80} mt="xs" />
  if (data === null) {
    return (
      <Text mt="xs">
        Atelier has no copy of this file. The job reads it at its start, and checks whether it has
        changed.
      </Text>
    )
  }
  return (
    <Stack gap="xs" mt="xs">
      <RawText
        start={{ text: data, isWhole: true }}
        name={kind === 'notebook' ? 'cells' : (script ?? '')}
      />
    </Stack>
  )
}

function textOf(base64: string, kind: JobView['kind']): string {
  const file = { bytes: Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)), isWhole: true }
  const { text } = decodeText(file)
  const cells = kind === 'notebook' ? parseNotebook(text)?.cells : undefined
  return cells?.flatMap((cell) => (cell.kind === 'code' ? cell.source : [])).join('\n\n') ?? text
}
