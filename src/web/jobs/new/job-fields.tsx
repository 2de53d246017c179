import { Alert, Stack, Text } from '@mantine/core'
import { IconInfoCircle } from '@tabler/icons-react'
import { type ReactNode, useState } from 'react'
import type { DirectivesJson } from '../../../api/jobs/job-directives.ts'
import { formatProfile } from '../../format/format-profile.ts'
import { Hint } from '../../shell/texts.ts'
import { DirectiveList } from '../directive-list.tsx'
import { JobWarnings } from '../job-warnings.tsx'
import { ArgumentsField } from './arguments-field.tsx'
import { EnvironmentField } from './environment-field.tsx'
import { FallbackField } from './fallback-field.tsx'
import { kindOf, type JobDraft } from './job-draft.ts'
import { ResourceFields } from '../../resources/resource-fields.tsx'
import { VersionChoice } from '../../new-session/version-choice.tsx'
import { KernelField } from './kernel-field.tsx'
import { useHome } from '../../api/queries.ts'
import { fullPath } from '../../files/home-paths.ts'
import { GroupFields } from './group-fields.tsx'
import { MemorySuggestion } from './memory-suggestion.tsx'
import { MoreFields } from './more-fields.tsx'
import styles from './new-job.module.css'
import type { JobForm } from './use-job-form.ts'
import type { JobChoices } from './job-choices.ts'
import { WhatFields } from './what-fields.tsx'
import { hasDocument } from '../../../jobs/requests/job-result.ts'
import { NotifyFields } from './notify-fields.tsx'
import { ResultFields } from './result-fields.tsx'

const HIDDEN = ['name', 'workingDirectory', 'webhook', 'notify', 'environment'] as const

/** All fields of a job. Rarely needed ones are collapsed until the user opens them or one has a problem. */
export function JobFields({
  form,
  isSchedule,
  choices,
  unknownValues,
}: {
  form: JobForm
  isSchedule: boolean
  choices: JobChoices | undefined
  /** The hint for variables without a value. */
  unknownValues: string
}): ReactNode {
  const { draft, change, problems } = form
  const home = useHome()
  const missing = draft.environment.filter(({ name, value }) => name !== '' && value === '')
  const [opened, setOpened] = useState(
    () =>
      draft.environment.length > 0 ||
      draft.name + draft.workingDirectory + draft.webhook + draft.readers + draft.files !== '' ||
      draft.mail,
  )
  const mustOpen = HIDDEN.some((field) => problems[field] !== undefined)
  return (
    <Stack gap="md">
      <WhatFields
        draft={draft}
        onChange={change}
        commands={choices?.commands ?? []}
        problems={problems}
      />
      <ArgumentsField
        value={draft.args}
        onChange={(args) => change({ args })}
        disabled={withoutArguments(draft, choices)}
        takesParameters={hasDocument(kindOf(draft))}
        declared={form.programs.parameters}
        error={problems.args}
      />
      <ResultFields form={form} isSchedule={isSchedule} />
      <VersionChoice choice={form.versions} />
      <KernelField form={form} />
      <JobWarnings warnings={form.programs.warnings} />
      <ResourceFields choice={form.resources} problems={problems} />
      {draft.what === 'file' && (
        <MemorySuggestion script={fullPath(draft.script, home).trim()} resources={form.resources} />
      )}
      <ScriptDirectives preview={form.directives} />
      <FallbackField form={form} />
      <details
        className={styles['more']}
        open={opened || mustOpen}
        onToggle={(event) => setOpened(event.currentTarget.open)}
      >
        <summary>Name, environment, working directory and notifications</summary>
        <div className={styles['moreInner']}>
          <EnvironmentField
            value={draft.environment}
            onChange={(environment) => change({ environment })}
            error={problems.environment}
          />
          {missing.length > 0 && draft.environment.length > 0 && (
            <Alert color="var(--atelier-busy)" icon={<IconInfoCircle />} p="xs">
              <Text size="sm">
                {missing.map(({ name }) => name).join(', ')}{' '}
                {missing.length === 1 ? 'has no value.' : 'have no values.'} {unknownValues}
              </Text>
            </Alert>
          )}
          <MoreFields draft={draft} onChange={change} problems={problems} />
          <NotifyFields error={problems.notify} draft={draft} onChange={change} />
        </div>
      </details>
      <GroupFields form={form} isSchedule={isSchedule} />
    </Stack>
  )
}

function withoutArguments(draft: JobDraft, choices: JobChoices | undefined): string | null {
  const command = choices?.commands.find(({ name }) => name === draft.command)
  return draft.what === 'command' && command?.arguments === false
    ? 'This command takes no arguments.'
    : null
}

/** What the `#SBATCH` lines of the form's script would do; empty if it has none. */
function ScriptDirectives({ preview }: { preview: DirectivesJson | undefined }): ReactNode {
  if (preview === undefined || preview.directives.length === 0) return null
  const { directives, total } = preview
  return (
    <section className={styles['section']} aria-live="polite">
      <Text size="sm" fw={600}>
        The script asks for
      </Text>
      <DirectiveList directives={directives} />
      {total !== null && (total.cpus ?? total.memoryBytes) !== null && (
        <Hint mt="xs">
          {formatProfile({
            ...total,
            title: total.nodes === 1 ? 'In total' : `In total, on up to ${total.nodes} nodes`,
            options: total,
          })}
        </Hint>
      )}
    </section>
  )
}
