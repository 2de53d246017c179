import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import { formatProfile } from '../../format/format-profile.ts'
import { DirectiveList } from '../directive-list.tsx'
import styles from './new-job.module.css'

/** What the `#SBATCH` lines of the form's script would do; empty if it has none. */
export function ScriptDirectives({ preview }: { preview: DirectivesJson | undefined }): ReactNode {
  if (preview === undefined || preview.directives.length === 0) return null
  const { directives, total } = preview
  return (
    <section className={styles['section']} aria-live="polite">
      <Text size="sm" fw={600}>
        The script asks for
      </Text>
      <DirectiveList directives={directives} />
      {total !== null && (total.cpus ?? total.memoryBytes) !== null && (
        <Text size="sm" c="dimmed" mt="xs">
          {formatProfile({
            ...total,
            title: total.nodes === 1 ? 'In total' : `In total, on up to ${total.nodes} nodes`,
            options: total,
          })}
        </Text>
      )}
    </section>
  )
}
