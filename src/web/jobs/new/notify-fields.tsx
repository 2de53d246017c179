import { Input, NativeSelect, Textarea, TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import type { WebhookFormat } from '../../../deliveries/webhooks/chat-message.ts'
import { hasDocument } from '../../../jobs/requests/job-result.ts'
import { useMe } from '../../api/queries.ts'
import { SwitchSetting } from '../../settings/switch-setting.tsx'
import { type JobDraft, kindOf } from './job-draft.ts'

const FORMATS: readonly { value: WebhookFormat; label: string }[] = [
  { value: 'json', label: 'The job as JSON' },
  { value: 'slack', label: 'Slack' },
  { value: 'mattermost', label: 'Mattermost' },
  { value: 'teams', label: 'Microsoft Teams' },
]

/** The format of the webhook, and the mails at the end of a job. A field with a value stays visible, so that it can be cleared. */
export function NotifyFields({
  draft,
  onChange,
  error,
}: {
  error: string | undefined
  draft: JobDraft
  onChange: (changes: Partial<JobDraft>) => void
}): ReactNode {
  const hasMail = useMe().data?.hasMail === true
  return (
    <>
      {draft.webhook !== '' && (
        <NativeSelect
          label="Format of the message"
          data={FORMATS}
          value={draft.webhookFormat}
          onChange={(event) =>
            onChange({ webhookFormat: event.currentTarget.value as WebhookFormat })
          }
        />
      )}
      {(hasMail || draft.mail) && (
        <SwitchSetting
          label="Mail me at the end"
          description="The mail says how the job ended, and has none of its output."
          checked={draft.mail}
          onChange={(mail) => onChange({ mail })}
        />
      )}
      {(hasMail || draft.readers !== '') && (
        <TextInput
          label={hasDocument(kindOf(draft)) ? 'Send the document to' : 'Send files to'}
          description="Addresses, separated by commas. They get it only if the job succeeds."
          spellCheck={false}
          value={draft.readers}
          error={draft.readers !== '' && error}
          onChange={(event) => onChange({ readers: event.currentTarget.value })}
        />
      )}
      {draft.readers + draft.files !== '' && (
        <Textarea
          label="Files for the readers"
          description="One path or pattern on each line, from the working directory. Readers get only files that this run has written."
          placeholder="out/sales-*.csv"
          rows={2}
          spellCheck={false}
          value={draft.files}
          onChange={(event) => onChange({ files: event.currentTarget.value })}
        />
      )}
      {draft.readers === '' && error !== undefined && (
        <Input.Error role="alert">{error}</Input.Error>
      )}
    </>
  )
}
