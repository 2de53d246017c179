import { Button, Checkbox, Group, Stack, Textarea, TextInput } from '@mantine/core'
import { useState, type FormEvent, type ReactNode } from 'react'
import { SEVERITIES, type Severity } from '../../notices/notice.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import styles from './admin.module.css'
import { useCreateNotice } from './use-all-notices.ts'
import { Problem } from '../shell/load-problem.tsx'

const SEVERITY_WORDS: Readonly<Record<Severity, string>> = {
  info: 'Info',
  warning: 'Warning',
  critical: 'Critical',
}

export function NoticeForm(): ReactNode {
  const create = useCreateNotice()
  const [text, setText] = useState('')
  const [severity, setSeverity] = useState<Severity>('info')
  const [from, setFrom] = useState('')
  const [until, setUntil] = useState('')
  const [dismissible, setDismissible] = useState(true)
  const submit = (event: FormEvent): void => {
    event.preventDefault()
    if (text.trim() === '' || create.isPending) return
    const request = { text, severity, dismissible, from: timeOf(from), until: timeOf(until) }
    create.mutate(request, { onSuccess: () => setText('') })
  }
  return (
    <form onSubmit={submit} className={styles['form']} aria-label="New notice">
      <Stack gap="md">
        <Textarea
          label="Message"
          description="Plain text, shown at the top of every page."
          required
          rows={3}
          maxLength={1000}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
        />
        <Group grow preventGrowOverflow={false} align="flex-end">
          <ValueSelect
            label="Severity"
            description="Sets the colour"
            data={SEVERITIES.map((each) => ({ value: each, label: SEVERITY_WORDS[each] }))}
            value={severity}
            onChange={setSeverity}
          />
          <TextInput
            type="datetime-local"
            label="Show from"
            description="Empty: now"
            value={from}
            onChange={(event) => setFrom(event.currentTarget.value)}
          />
          <TextInput
            type="datetime-local"
            label="Until"
            description="Empty: until removed"
            value={until}
            onChange={(event) => setUntil(event.currentTarget.value)}
          />
        </Group>
        <Checkbox
          label="Users can dismiss it"
          checked={dismissible}
          onChange={(event) => setDismissible(event.currentTarget.checked)}
        />
        {create.error !== null && (
          <Problem title="The notice could not be published">{create.error.message}</Problem>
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

function timeOf(local: string): string | null {
  return local === '' ? null : new Date(local).toISOString()
}
