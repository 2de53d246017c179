import { Group } from '@mantine/core'
import type { ReactNode } from 'react'
import { kindOfFile } from '../../../jobs/requests/file-kinds.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import type { JobView } from '../../api/job-view.ts'
import { useItems } from '../../api/use-read.ts'
import type { ResourceDraft, ResourceView } from '../../resources/resource-draft.ts'
import type { ResourceChoice } from '../../resources/use-resources.ts'
import { TinyButton } from '../../shell/buttons.tsx'
import { Hint } from '../../shell/texts.ts'

const GIB = 2 ** 30
/** A request is also the limit, so it leaves room above the last peak. */
const MARGIN = 1.25
const STEP_GIB = 0.25

/** Suggests a request from the peak of the last successful job of this file. Empty if the default is enough. */
export function MemorySuggestion({
  script,
  resources,
}: {
  script: string
  resources: ResourceChoice
}): ReactNode {
  const query = new URLSearchParams({ q: script, outcome: 'Finished', limit: '10' })
  const { data: jobs = [] } = useItems<JobView>(
    ['last-peak', script],
    `/jobs?${query.toString()}`,
    { enabled: script.length <= 200 && kindOfFile(script) !== null },
  )
  const peak = jobs.find((job) => job.script === script)?.peakMemoryBytes ?? 0
  if (peak <= STEP_GIB * GIB) return null
  const suggestion = suggest(peak * MARGIN, resources.view)
  return (
    <Group gap="xs">
      <Hint>The last run of this file needed {formatBytes(peak)} of memory.</Hint>
      {suggestion && (
        <TinyButton onClick={() => resources.change(suggestion.choice)}>
          {suggestion.label}
        </TinyButton>
      )}
    </Group>
  )
}

/** Returns an amount of memory, or else the smallest profile that has enough. */
function suggest(
  bytes: number,
  { fields, cluster, profiles }: ResourceView,
): { label: string; choice: Partial<ResourceDraft> } | undefined {
  if (fields.some(({ field }) => field === 'memoryMib')) {
    const maxSteps = Math.floor((cluster?.maxMemoryMib ?? Infinity) / 1024 / STEP_GIB)
    const gib = Math.min(Math.ceil(bytes / GIB / STEP_GIB), maxSteps) * STEP_GIB
    return { label: `Request ${gib} GiB`, choice: { memoryMib: String(gib) } }
  }
  const [profile] = profiles
    .filter(({ memoryBytes }) => (memoryBytes ?? 0) >= bytes)
    .toSorted((a, b) => (a.memoryBytes ?? 0) - (b.memoryBytes ?? 0))
  return profile && { label: `Choose ${profile.title}`, choice: { profile: profile.name } }
}
