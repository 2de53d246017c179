import { Alert, Button, Stack, TextInput } from '@mantine/core'
import { IconInfoCircle } from '@tabler/icons-react'
import { type FormEvent, type ReactNode, useEffect, useRef, useState } from 'react'
import type { IdeName } from '../../config/ide-names.ts'
import { ApiError } from '../api/api.ts'
import { useCreateSession } from '../api/actions.ts'
import { useHome, useIdes, useLimits, useSessionChoices, useSessions } from '../api/queries.ts'
import { fullPath, pathProblem } from '../files/home-paths.ts'
import { nameProblem } from '../home/name-problem.ts'
import { useApps } from '../ides/use-apps.ts'
import dialog from '../jobs/new/new-job.module.css'
import { PathField } from '../jobs/new/path-field.tsx'
import { forgetError, problemsByField } from '../shell/problems-by-field.ts'
import { NO_CHOICE, RESOURCE_FIELDS } from '../resources/resource-draft.ts'
import { ResourceFields } from '../resources/resource-fields.tsx'
import { runsElsewhere, siteImageOf, useResources } from '../resources/use-resources.ts'
import { useSettings } from '../settings/use-settings.ts'
import { DialogButtons } from '../shell/buttons.tsx'
import { Hint } from '../shell/texts.ts'
import { usePrefetchedIde } from '../start/prefetch-ide.ts'
import { allowedIdes } from './allowed-ides.ts'
import { AppFields, useAppEntries } from './app-fields.tsx'
import { IdeChoice } from './ide-choice.tsx'
import styles from './ide-option.module.css'
import { describeNeeds, offerOfApp } from './ide-offers.ts'
import { offeredVersions, usesLanguage } from './offered-versions.ts'
import { offeredIde, rememberIde } from './remembered-ide.ts'
import { sessionsLeft, type SessionsLeft } from './sessions-left.ts'
import { useVersionChoice, VersionChoice } from './version-choice.tsx'
import { Problem } from '../shell/load-problem.tsx'

export function NewSessionForm({ onCancel }: { onCancel: () => void }): ReactNode {
  const ides = useIdes()
  const limits = useLimits()
  const sessions = useSessions().data ?? []
  const [settings] = useSettings()
  const [chosen, setChosen] = useState<IdeName | null>(null)
  const [name, setName] = useState('')
  const [typedFolder, setFolder] = useState('')
  const folder = fullPath(typedFolder, useHome())
  const apps = useApps()
  const app = apps.data?.find((each) => each.name === chosen)
  const entries = useAppEntries(app)
  const resources = useResources(useSessionChoices().data, NO_CHOICE, chosen, app)
  const versions = useVersionChoice((language, all) => offeredVersions(chosen, language, all), {
    folder,
    isSession: true,
    isElsewhere: runsElsewhere(resources),
    image: siteImageOf(resources),
    isRstudio: chosen === 'rstudio',
  })
  const create = useCreateSession()
  const { isPending } = create
  const isFolderRefused =
    create.error instanceof ApiError &&
    ['FOLDER_NOT_FOUND', 'FOLDER_CLOSED'].includes(create.error.code)
  const reported = problemsByField(isFolderRefused ? null : create.error, RESOURCE_FIELDS)
  const [tried, setTried] = useState(false)
  const problem = useRef<HTMLDivElement>(null)
  const form = useRef<HTMLFormElement>(null)
  const left = sessionsLeft(limits.data?.sessions.most ?? null, sessions)
  // If the limits cannot be loaded, the server still refuses what is not allowed.
  const offered =
    limits.isPending || apps.isPending || ides.data === undefined
      ? undefined
      : allowedIdes([...ides.data, ...(apps.data ?? []).map(offerOfApp)], limits.data?.ides ?? null)
  useEffect(() => {
    if (!tried && create.error === null) return
    // In a small window the problem may not be visible.
    const first = form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')
    if (first != null) first.focus()
    else problem.current?.scrollIntoView({ block: 'nearest' })
  }, [tried, create.error])

  // Preselected once: the choice must not change when another IDE becomes ready.
  if (chosen === null && offered !== undefined) {
    const first = offeredIde(offered, settings.ide)
    if (first !== null) setChosen(first)
  }
  const usable = offered?.some((ide) => ide.name === chosen && ide.state === 'installed') === true
  usePrefetchedIde(chosen ?? undefined)
  const needs = app && describeNeeds(app)

  const submit = (event: FormEvent): void => {
    event.preventDefault()
    if (chosen === null || left.isReached || isPending) return
    setTried(true)
    const problems = { ...resources.problems, ...entries.problems }
    if (pathProblem(folder) !== undefined) return
    if (nameProblem(name) !== null || Object.keys(problems).length > 0) return
    rememberIde(chosen)
    versions.remember()
    const place = folder.trim() === '' ? {} : { folder: folder.trim() }
    const python = usesLanguage(chosen, 'python') ? versions.wanted.python : null
    const wanted = {
      ide: chosen,
      ...(app && { fields: entries.values }),
      ...place,
      ...versions.wanted,
      python,
      ...resources.wanted,
    }
    create.mutate(name.trim() === '' ? wanted : { ...wanted, name: name.trim() })
  }

  return (
    <form ref={form} onSubmit={submit} onChange={forgetError(create)} noValidate>
      <Stack gap="md">
        <IdeChoice ides={ides} offered={offered} chosen={chosen} onChoose={setChosen} />
        <AppFields entries={entries} tried={tried} />
        {needs && <Hint>{needs}</Hint>}
        <ResourceFields
          choice={resources}
          problems={{ ...reported.fields, ...(tried && resources.problems) }}
        />
        <div className={styles['place']}>
          <PathField
            wanted="folder"
            label="Folder (optional)"
            description="Keeps your choice of Python and R."
            placeholder="your home directory"
            value={typedFolder}
            start={null}
            onChange={setFolder}
            error={
              isFolderRefused && create.variables?.folder === folder.trim()
                ? 'This folder does not exist, or you cannot read it.'
                : tried
                  ? pathProblem(folder)
                  : undefined
            }
          />
          <TextInput
            label="Name (optional)"
            description="You can change it later."
            error={nameProblem(name)}
            value={name}
            onChange={(event) => setName(event.currentTarget.value)}
          />
        </div>
        <VersionChoice choice={versions} />
        <LeftNotice left={left} />
        {reported.rest !== null && (
          <Problem ref={problem} title="The session could not be started">
            {reported.rest}
          </Problem>
        )}
        <DialogButtons onCancel={onCancel} className={dialog['buttons']}>
          <Button type="submit" disabled={!usable || left.isReached} loading={isPending}>
            Start session
          </Button>
        </DialogButtons>
      </Stack>
    </form>
  )
}

/** Warns that the limit of sessions is near, or explains that it is reached. */
function LeftNotice({ left: { isReached, text } }: { left: SessionsLeft }): ReactNode {
  if (text === null) return null
  if (!isReached) {
    return <Hint>{text}</Hint>
  }
  return (
    <Alert
      color="var(--atelier-warn)"
      icon={<IconInfoCircle />}
      title="You cannot start another session now"
      role="status"
    >
      {text}
    </Alert>
  )
}
