import { Button, Modal, Text, Title } from '@mantine/core'
import { IconFileAlert } from '@tabler/icons-react'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import type { UnsavedNotebookJson } from '../../api/files/project-json.ts'
import { useCreateSession } from '../api/actions.ts'
import { ApiError } from '../api/api.ts'
import { useIdes, useLimits, useSessions } from '../api/queries.ts'
import { useServices } from '../api/services.tsx'
import { KEYS } from '../api/session-cache.ts'
import { FileBrowser } from '../files/file-browser.tsx'
import { shortPath } from '../files/home-paths.ts'
import { viewAddress } from '../files/page/addresses.ts'
import { moveFiles, report } from '../files/page/use-file-changes.ts'
import { useNow } from '../live/use-now.ts'
import { allowedIdes } from '../new-session/allowed-ides.ts'
import { useOpenIn } from '../settings/use-open-in.ts'
import { Ago } from '../shell/ago.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { Hint } from '../shell/texts.ts'
import { folderOf, homeOf, JUPYTERS, notebookPage } from './notebook-place.ts'
import styles from './projects.module.css'
import { useProjects } from './use-projects.ts'

const SMALL = { size: 'compact-md', fz: 'sm', variant: 'default' } as const

const FOLDER_IS_GONE = ['FILE_NOT_FOUND', 'FOLDER_NOT_FOUND']

type Target = 'bin' | { readonly folder: string }

interface RowProps {
  readonly notebook: UnsavedNotebookJson
  /** The path to show. */
  readonly shown: string
}

/** The notebooks that have an unsaved version; nothing if there are none. */
export function UnsavedNotebooks(): ReactNode {
  const notebooks = useProjects().data?.unsavedNotebooks ?? []
  if (notebooks.length === 0) return null
  return (
    <section aria-labelledby="unsaved-notebooks" className={styles['projects']}>
      <Title order={2} size="h3" id="unsaved-notebooks">
        Notebooks with an unsaved version
      </Title>
      <Text c="dimmed" mb="sm">
        Open a notebook to see what differs, and to choose a version.
      </Text>
      <ul className={styles['list']}>
        {notebooks.map((notebook) => (
          <Row
            key={notebook.versionPath}
            notebook={notebook}
            shown={shortPath(notebook.path, homeOf(notebook))}
          />
        ))}
      </ul>
    </section>
  )
}

function Row({ notebook, shown }: RowProps): ReactNode {
  const now = useNow(60_000)
  const { api } = useServices()
  const queries = useQueryClient()
  const { path, versionPath, keptAt, missing } = notebook
  const failure = `The unsaved version of ${shown} could not be moved`
  const [isChoosing, setChoosing] = useState(false)
  const move = useMutation({
    mutationFn: (to: Target) =>
      to === 'bin'
        ? moveFiles(api, 'remove', [versionPath])
        : moveFiles(api, 'move', [versionPath], { ...to, ifExists: 'keepBoth' }),
    onSuccess: async (items) => {
      report(failure, items)
      await queries.invalidateQueries({ queryKey: KEYS.projects })
    },
    onError: (error) => {
      const isGone = error instanceof ApiError && FOLDER_IS_GONE.includes(error.code)
      if (isGone && !isChoosing) setChoosing(true)
      else showProblem(failure, error)
    },
  })
  const action = (label: string, to: Target) => (
    <Button
      {...SMALL}
      aria-label={`${label}: ${shown}`}
      disabled={move.isPending}
      onClick={() => move.mutate(to)}
    >
      {label}
    </Button>
  )
  return (
    <li className={styles['project']}>
      <IconFileAlert size={22} stroke={1.6} aria-hidden className={styles['icon']} />
      <div className={styles['what']}>
        <Text fw={600} title={path} style={{ overflowWrap: 'anywhere' }}>
          {shown}
        </Text>
        <Hint>
          Kept <Ago time={keptAt} now={now} />.{missing && ' The notebook was moved or deleted.'}
        </Hint>
      </div>
      <div className={styles['open']}>
        {!missing && <OpenButton notebook={notebook} shown={shown} />}
        {missing && path.endsWith('.ipynb') && action('Restore', { folder: folderOf(notebook) })}
        <Button
          {...SMALL}
          component={Link}
          href={viewAddress(versionPath)}
          aria-label={`View: ${shown}`}
        >
          View
        </Button>
        {action('Move to bin', 'bin')}
      </div>
      <Modal
        opened={isChoosing}
        onClose={() => setChoosing(false)}
        title="Restore into another folder"
        size="lg"
        centered
      >
        <Text mb="sm" style={{ overflowWrap: 'anywhere' }}>
          The folder of {shown} was moved or deleted.
        </Text>
        <FileBrowser
          wanted="folder"
          start={null}
          pickLabel="Restore here"
          onPick={(folder) => move.isPending || move.mutate({ folder })}
        />
      </Modal>
    </li>
  )
}

/** Opens the notebook in a running session that can show it, or else in a new one. */
function OpenButton({ notebook, shown }: RowProps): ReactNode {
  const openIn = useOpenIn()
  const sessions = useSessions().data ?? []
  const usable = allowedIdes(useIdes().data ?? [], useLimits().data?.ides ?? null)
  const ide = JUPYTERS.find((each) =>
    usable.some(({ name, state }) => name === each && state === 'installed'),
  )
  const folder = folderOf(notebook)
  const create = useCreateSession(
    (error) => showProblem('The notebook could not be opened', error),
    (id) => notebookPage(notebook, { id, ide: ide ?? 'jupyterlab', folder }) ?? '',
  )
  const [address] = sessions.flatMap((session) => {
    const page = notebookPage(notebook, session)
    return page !== undefined && ['Active', 'Idle'].includes(session.state)
      ? [session.url + page]
      : []
  })
  const look = { ...SMALL, variant: 'filled', 'aria-label': `Open: ${shown}`, children: 'Open' }
  if (address !== undefined) return <Button {...look} component="a" href={address} {...openIn} />
  if (ide === undefined) return null
  return (
    <Button {...look} loading={create.isPending} onClick={() => create.mutate({ ide, folder })} />
  )
}
