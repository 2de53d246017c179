import { Button, Skeleton, Text, Title } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { useCreateSession } from '../api/actions.ts'
import { useHome, useIdes, useLimits, useSessions, useVersions } from '../api/queries.ts'
import { shortPath } from '../files/home-paths.ts'
import { nameProblem } from '../home/name-problem.ts'
import { useNow } from '../live/use-now.ts'
import { allowedIdes } from '../new-session/allowed-ides.ts'
import { firstVersion } from '../new-session/remembered-version.ts'
import { usualVersions } from '../new-session/usual-versions.ts'
import { useSettings } from '../settings/use-settings.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { PendingNote } from '../shell/pending-note.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { Hint } from '../shell/texts.ts'
import { ProjectRow } from './project-row.tsx'
import { idesFor } from './project-words.ts'
import styles from './projects.module.css'
import { type ProjectList, useProjects } from './use-projects.ts'

const FEW = 5

/** The user's recent projects, below the sessions on the home page. */
export function Projects(): ReactNode {
  const { data, error, failureReason, refetch } = useProjects()
  return (
    <section aria-labelledby="recent-projects" className={styles['projects']}>
      <Title order={2} size="h3" mb="sm" id="recent-projects">
        Recent projects
      </Title>
      <PendingNote reason={failureReason} />
      {data === undefined && error === null && <Skeleton height={64} radius="md" aria-hidden />}
      {data === undefined && error !== null && (
        <LoadProblem title="Your projects could not be loaded" error={error} onRetry={refetch} />
      )}
      {data !== undefined && <Found list={data} />}
    </section>
  )
}

function Found({ list: { items, complete } }: { list: ProjectList }): ReactNode {
  const [all, setAll] = useState(false)
  return (
    <>
      {items.length > 0 && <Rows items={all ? items : items.slice(0, FEW)} />}
      {items.length === 0 && complete && (
        <Text c="dimmed">
          No projects yet. Git repositories, RStudio projects and folders that you open in VS Code
          or JupyterLab appear here.
        </Text>
      )}
      {!complete && <Hint>Your home folder does not respond, so this list may be incomplete.</Hint>}
      {items.length > FEW && !all && (
        <Button variant="subtle" size="compact-md" fz="sm" mt="xs" onClick={() => setAll(true)}>
          Show all {items.length} projects
        </Button>
      )}
    </>
  )
}

function Rows({ items }: { items: ProjectList['items'] }): ReactNode {
  const home = useHome()
  const ides = useIdes().data ?? []
  const limits = useLimits()
  const versions = useVersions()
  const sessions = useSessions().data ?? []
  const [settings] = useSettings()
  const now = useNow(60_000)
  const create = useCreateSession((error) => showProblem('The project could not be opened', error))
  const usable = allowedIdes(ides, limits.data?.ides ?? null)
    .filter(({ state }) => state === 'installed')
    .map(({ name }) => name)
  const open = (name: string, folder: string, ide: BuiltInIde): void => {
    if (create.isPending) return
    const chosen = usualVersions(ide, versions, (language) => firstVersion(language, settings))
    create.mutate({ ide, folder, ...(nameProblem(name) === null && { name }), ...chosen })
  }
  return (
    <ul className={styles['list']}>
      {items.map((project) => (
        <ProjectRow
          key={project.path}
          project={project}
          shown={shortPath(project.path, home)}
          ides={idesFor(project.kind, usable, settings.ide)}
          running={sessions.find(
            ({ folder, state }) =>
              folder === project.path && (state === 'Active' || state === 'Idle'),
          )}
          now={now}
          onOpen={(ide) => open(project.name, project.path, ide)}
        />
      ))}
    </ul>
  )
}
