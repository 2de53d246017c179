import { Button, Checkbox, Group, Stack, Textarea, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { SEVERITIES, type Severity } from '../../notices/notice.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import styles from './admin.module.css'
import { useCreateNotice } from './use-all-notices.ts'
import { Problem } from '../shell/load-problem.tsx'
import { forgetError, problemText } from '../shell/problems-by-field.ts'

const SEVERITY_WORDS: Readonly<Record<Severity, string>> = {
  info: 'Info',
  warning: 'Warning',
  critical: 'Critical',
}

const LABELS = { text: 'Message', from: 'Show from' }
const EMPTY = { text: '', severity: 'info' as Severity, from: '', until: '', dismissible: true }

export function NoticeForm(): ReactNode {
  const create = useCreateNotice()
  const [draft, setDraft] = useState(EMPTY)
  const change = (changes: Partial<typeof EMPTY>): void => setDraft({ ...draft, ...changes })
  const { text, severity, from, until, dismissible } = draft
  const untilProblem = findUntilProblem(from, until)
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    if (text.trim() === '' || untilProblem !== undefined || create.isPending) return
    const request = { text, severity, dismissible, from: timeOf(from), until: timeOf(until) }
    create.mutate(request, { onSuccess: () => setDraft(EMPTY) })
  }
  return (
    <form
      onSubmit={submit}
      onChange={forgetError(create)}
      className={styles['form']}
      aria-label="New notice"
    >
      <Stack gap="md">
        <Textarea
          label="Message"
          description="Plain text, shown at the top of every page."
          required
          rows={3}
          maxLength={1000}
          value={text}
          onChange={(event) => change({ text: event.currentTarget.value })}
        />
        <Group grow preventGrowOverflow={false} align="flex-start">
          <ValueSelect
            label="Severity"
            description="Sets the colour"
            data={SEVERITIES.map((each) => ({ value: each, label: SEVERITY_WORDS[each] }))}
            value={severity}
            onChange={(value) => change({ severity: value })}
          />
          <TextInput
            type="datetime-local"
            label="Show from"
            description="Empty: now"
            value={from}
            onChange={(event) => change({ from: event.currentTarget.value })}
          />
          <TextInput
            type="datetime-local"
            label="Until"
            description="Empty: until removed"
            value={until}
            error={untilProblem}
            onChange={(event) => change({ until: event.currentTarget.value })}
          />
        </Group>
        <Checkbox
          label="Users can dismiss it"
          checked={dismissible}
          onChange={(event) => change({ dismissible: event.currentTarget.checked })}
        />
        {create.error !== null && (
          <Problem title="The notice could not be published">
            {problemText(create.error, LABELS)}
          </Problem>
        )}
        <Group>
          <Button type="submit" loading={create.isPending} disabled={text.trim() === ''}>
            Publish notice
          </Button>
        </Group>
      </Stack>
    </form>
  )
}

function findUntilProblem(from: string, until: string): string | undefined {
  if (until === '') return undefined
  if (new Date(until) <= new Date()) return 'Choose a time in the future.'
  return from !== '' && until <= from ? 'Choose a time after “Show from”.' : undefined
}

function timeOf(local: string): string | null {
  return local === '' ? null : new Date(local).toISOString()
}
