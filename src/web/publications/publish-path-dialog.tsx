import { Alert, NativeSelect, Stack, Text, TextInput } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState, type ReactNode } from 'react'
import { copyWords, kindWords, parseNames } from '../../api/publications/publication-words.ts'
import type { VersionJson } from '../../api/publications/publication-json.ts'
import type { PreviewJson } from '../../api/publications/publish.ts'
import { FRAMEWORK_TITLES } from '../../ides/apps/published/published-run.ts'
import { PUBLICATION_NAME } from '../../publications/names.ts'
import { isPendingError } from '../api/api.ts'
import { useHome } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import { fullPath, pathProblem } from '../files/home-paths.ts'
import { PathField } from '../jobs/new/path-field.tsx'
import { PendingNote } from '../shell/pending-note.tsx'
import { LogText } from '../start/log-text.tsx'
import { PublishDialog } from './publish-dialog.tsx'
import { CodeField } from './publish-job-dialog.tsx'

const FRAMEWORK_CHOICES = [
  { value: '', label: 'What its content shows' },
  ...Object.entries(FRAMEWORK_TITLES).map(([value, title]) => ({ value, label: `App: ${title}` })),
]

/** What the user has changed. The rest stays as in the previous version. */
interface Draft {
  readonly showsCode?: boolean
  readonly framework?: string
  readonly command?: string
  readonly live?: string
  readonly secrets?: string
}

/** Publishes a file or folder, and shows beforehand what is copied. */
export function PublishPathDialog(props: {
  start: string
  name: string | null
  session: string | null
  onClose: () => void
}): ReactNode {
  const { api } = useServices()
  const [typed, setTyped] = useState(props.start)
  const [name, setName] = useState(props.name ?? '')
  const [draft, setDraft] = useState<Draft>({})
  const path = fullPath(typed, useHome())
  const fields = { path, session: props.session ?? undefined, ...toFields(draft) }
  const request = JSON.stringify({
    ...fields,
    name: PUBLICATION_NAME.test(name) ? name : undefined,
  })
  const [settled] = useDebouncedValue(request, 300)
  const query = useQuery({
    queryKey: ['publish-preview', settled],
    queryFn: ({ signal }) =>
      api.request<PreviewJson>('POST', '/publications/preview', {
        body: JSON.parse(settled),
        signal,
      }),
    enabled: path.startsWith('/') && settled === request,
    placeholderData: keepPreviousData,
    gcTime: 0,
    retry: (_, error) => isPendingError(error),
  })
  const preview = query.data
  const isCurrent = settled === request && query.isSuccess && !query.isPlaceholderData
  const latest = preview?.existing?.managed?.next ?? preview?.existing?.current
  const earlier = latest?.source === path.replace(/\/+$/, '') ? latest : undefined
  const framework = draft.framework ?? preview?.framework ?? ''
  const text = (key: 'command' | 'live' | 'secrets', before = '') => ({
    spellCheck: false,
    value: draft[key] ?? before,
    onChange: (event: { currentTarget: { value: string } }) =>
      setDraft({ ...draft, [key]: event.currentTarget.value }),
  })
  return (
    <PublishDialog
      route="/publications"
      fields={isCurrent ? withShown(fields, earlier) : undefined}
      name={name}
      suggestion={preview?.name}
      isSource={({ id }) => id === preview?.existing?.id}
      onName={setName}
      onClose={props.onClose}
    >
      <PathField
        wanted="file"
        label="File or folder"
        placeholder="~/reports/sales.html"
        value={typed}
        start={null}
        onChange={(text) => {
          setTyped(text)
          setDraft({})
        }}
        error={pathProblem(path) ?? query.error?.message}
      />
      <PendingNote reason={query.failureReason} />
      {preview && <Preview preview={preview} />}
      <NativeSelect
        label="Publish as"
        data={FRAMEWORK_CHOICES}
        value={framework}
        onChange={(event) => setDraft({ framework: event.currentTarget.value })}
      />
      {preview?.form === 'notebook' && (
        <CodeField
          checked={draft.showsCode ?? earlier?.hasCode ?? false}
          onChange={(showsCode) => setDraft({ ...draft, showsCode })}
        />
      )}
      {framework === 'command' && (
        <TextInput
          label="Command"
          description="It must listen on 127.0.0.1 and $PORT."
          {...text('command', earlier?.app?.command ?? '')}
        />
      )}
      {(framework !== '' || preview?.form === 'app') && (
        <>
          <TextInput
            label="Live data"
            description="Files and folders that the app reads and writes in your project instead of a copy, with commas between them."
            placeholder="data"
            {...text('live', earlier?.app?.live.join(', '))}
          />
          <TextInput
            label="Secrets"
            description="The app gets only these of your secrets."
            placeholder="DB_PASSWORD"
            {...text('secrets', earlier?.app?.secrets.join(', '))}
          />
        </>
      )}
    </PublishDialog>
  )
}

/** Adds the choices that the dialog shows, because after a rollback the server assumes none. */
function withShown(fields: ReturnType<typeof toFields>, earlier: VersionJson | undefined): object {
  const app = fields.framework === null ? undefined : earlier?.app
  const { showsCode = earlier?.hasCode, live = app?.live, secrets = app?.secrets } = fields
  return { ...fields, showsCode, live, secrets }
}

function toFields({ showsCode, framework, command, live, secrets }: Draft) {
  return {
    showsCode,
    framework: framework === '' ? null : framework,
    command: command || undefined,
    live: live === undefined ? undefined : parseNames(live),
    secrets: secrets === undefined ? undefined : parseNames(secrets),
  }
}

function Preview({ preview }: { preview: PreviewJson }): ReactNode {
  const { form, framework, files, fileCount, warnings, conflict } = preview
  const rest = fileCount > files.length ? [`and ${fileCount - files.length} more`] : []
  return (
    <Stack gap="xs">
      <Text size="sm" role="status">
        <b>{kindWords(form, framework)}.</b> {copyWords(preview).join(' ')}
      </Text>
      <details>
        <summary>Files that are copied</summary>
        <LogText label="Files that are copied" text={[...files, ...rest].join('\n')} />
      </details>
      {[...warnings, ...(conflict === null ? [] : [conflict])].map((warning) => (
        <Alert key={warning} color="yellow">
          {warning}
        </Alert>
      ))}
    </Stack>
  )
}
