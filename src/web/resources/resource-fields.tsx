import { NativeSelect, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import { formatProfile } from '../format/format-profile.ts'
import { supplyWords } from '../gpus/gpu-words.ts'
import { Hint } from '../shell/texts.ts'
import { ClusterWarning } from './cluster-warning.tsx'
import { CUSTOM, type FieldView, NO_CHOICE, type ResourceField } from './resource-draft.ts'
import styles from './resources.module.css'
import type { ResourceChoice } from './use-resources.ts'

/** The fields that choose the Launcher cluster, the profile or free resources; empty without any choice. */
export function ResourceFields({
  choice,
  problems,
}: {
  choice: ResourceChoice
  problems: Partial<Record<ResourceField, string>>
}): ReactNode {
  const { view, change } = choice
  const { clusters, cluster, profiles, profile, fields } = view
  const hasClusters = clusters.length > 1
  const hasProfiles = profiles.length > 0
  if (!hasClusters && !hasProfiles && fields.length === 0 && cluster?.warning === undefined)
    return null
  return (
    <div className={styles['fields']} role="group" aria-label="Where it runs">
      {hasClusters && (
        <NativeSelect
          label="Cluster"
          error={problems.cluster}
          data={clusters.map(({ name, available }) => ({
            value: name,
            label: available ? name : `${name} (not responding)`,
          }))}
          value={cluster?.name ?? ''}
          // The other choices belong to the previous cluster.
          onChange={(event) => change({ ...NO_CHOICE, cluster: event.currentTarget.value })}
        />
      )}
      {hasProfiles && (
        <NativeSelect
          label="Resources"
          className={styles['profile']}
          error={problems.profile}
          data={[
            ...profiles.map((each) => ({ value: each.name, label: formatProfile(each) })),
            ...(cluster?.custom === true ? [{ value: CUSTOM, label: 'Choose freely' }] : []),
          ]}
          value={profile?.name ?? CUSTOM}
          onChange={(event) => {
            const { value } = event.currentTarget
            change({ profile: value, cpus: value === CUSTOM ? '1' : '', memoryMib: '', gpus: '' })
          }}
        />
      )}
      {/* A phone cuts off the limits in the closed list. */}
      {hasProfiles && profile != null && <Hint hiddenFrom="xs">{formatProfile(profile)}</Hint>}
      {fields.map((field) => (
        <Field
          key={field.field}
          view={field}
          error={problems[field.field]}
          onChange={(value) => change({ [field.field]: value })}
        />
      ))}
      <FreeGpus choice={choice} />
      <ClusterWarning text={cluster?.warning} />
    </div>
  )
}

/** How many GPUs of the nodes are free; empty if the user cannot choose any. */
function FreeGpus({ choice: { view, wanted } }: { choice: ResourceChoice }): ReactNode {
  const { cluster, profiles, profile, fields } = view
  const hasChoice =
    fields.some(({ field }) => field === 'gpus') || profiles.some(({ options }) => options?.gpus)
  if (cluster?.nodeGpus === undefined || !hasChoice) return null
  return (
    <Hint role="status" className={styles['warning'] ?? ''}>
      {supplyWords(cluster.nodeGpus, profile?.options?.gpus ?? wanted.options?.gpus ?? 0)}
    </Hint>
  )
}

function Field({
  view: { field, label, hint, choices, value },
  error,
  onChange,
}: {
  view: FieldView
  error: string | undefined
  onChange: (value: string) => void
}): ReactNode {
  const common = { label, error, value }
  if (choices !== null) {
    return (
      <NativeSelect
        {...common}
        data={[...choices]}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
    )
  }
  return (
    <TextInput
      {...common}
      {...(field !== 'image' && { inputMode: 'decimal' })}
      placeholder={hint}
      autoComplete="off"
      spellCheck={false}
      maxLength={200}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  )
}
