import { Button, Checkbox, Menu, Text } from '@mantine/core'
import { IconChevronDown, IconFolderPlus, IconHistory, IconTrash } from '@tabler/icons-react'
import { useCallback, useRef, useState, type ReactNode } from 'react'
import { useLocation } from 'wouter'
import type { FileEntry } from '../../../files/protocol.ts'
import type { BuiltInIde } from '../../../config/ide-names.ts'
import { useCreateSession } from '../../api/actions.ts'
import { useIdes, useLimits, useSessionChoices, useVersions } from '../../api/queries.ts'
import { FolderDisk } from '../../disks/folder-disk.tsx'
import { HomeHead } from '../../home/home-head.tsx'
import { useShortcuts } from '../../keyboard/use-shortcuts.ts'
import { SearchField } from '../../list/search-field.tsx'
import type { JobDraft } from '../../jobs/new/job-draft.ts'
import { NewJobDialog } from '../../jobs/new/job-dialogs.tsx'
import { allowedIdes } from '../../new-session/allowed-ides.ts'
import { firstVersion } from '../../new-session/remembered-version.ts'
import { usualVersions } from '../../new-session/usual-versions.ts'
import { useSettings } from '../../settings/use-settings.ts'
import { ClusterWarning } from '../../resources/cluster-warning.tsx'
import { SmallButton } from '../../shell/buttons.tsx'
import { LoadProblem } from '../../shell/load-problem.tsx'
import { PendingNote } from '../../shell/pending-note.tsx'
import { usePageHeading } from '../../shell/page.tsx'
import { showProblem } from '../../shell/show-problem.ts'
import { Hint } from '../../shell/texts.ts'
import { TeamsBar } from '../../teams/teams-bar.tsx'
import type { NewFile, UploadQueue } from '../upload/upload-queue.ts'
import { ActionBar } from './action-bar.tsx'
import { downloadAll, folderAddress, isTextPath, versionsAddress } from './addresses.ts'
import { BinDialog } from './bin-dialog.tsx'
import { BinlessDialog } from './binless-dialog.tsx'
import { DropZone } from './drop-zone.tsx'
import { EntryGrid, type VisibleRange } from './entry-grid.tsx'
import { EntryMenu } from './entry-menu.tsx'
import { type ListChoice, PAGE_ENTRIES, useFolderPages } from './folder-query.ts'
import { NameDialog, type Naming } from './name-dialog.tsx'
import { OpenHome } from './open-home.tsx'
import styles from './page.module.css'
import { RelocateDialog, type Relocating } from './relocate-dialog.tsx'
import { Trail } from './trail.tsx'
import { UploadButton } from './upload-button.tsx'
import { useFileChanges } from './use-file-changes.ts'
import { useSelection } from './use-selection.ts'
import { formatCount } from '../../../system/formats/format-count.ts'

export function FolderSection({
  path,
  choice,
  onChoice,
  queue,
}: {
  /** Null for the home folder. */
  path: string | null
  choice: ListChoice
  onChoice: (changes: Partial<ListChoice>) => void
  queue: UploadQueue
}): ReactNode {
  const heading = usePageHeading('Files')
  const [, navigate] = useLocation()
  const [filter, setFilter] = useState('')
  const [shown, setShown] = useState<VisibleRange>({ first: 0, end: 1 })
  const selection = useSelection({ path, filter, ...choice })
  const [relocating, setRelocating] = useState<Relocating | null>(null)
  const [result, setResult] = useState<string | null>(null)
  const [naming, setNaming] = useState<Naming | null>(null)
  const [isBinOpen, setBinOpen] = useState(false)
  const [job, setJob] = useState<Partial<JobDraft> | null>(null)
  const search = useRef<HTMLInputElement>(null)
  const changes = useFileChanges()
  const ides = useOpenFolder()
  const clusters = useSessionChoices().data
  const pages = useFolderPages({ path, filter, ...choice }, shown)
  const { data: folder, error, refetch } = pages.get(0) ?? { data: undefined, error: null }
  const isWritable = folder?.writable !== false
  const entryAt = (row: number): FileEntry | undefined =>
    pages.get(Math.floor(row / PAGE_ENTRIES))?.data?.entries[row % PAGE_ENTRIES]
  const onShown = useCallback((next: VisibleRange) => setShown(next), [])
  useShortcuts({
    '/': () => search.current?.focus(),
    n: () =>
      folder !== undefined && isWritable && setNaming({ kind: 'folder', folder: folder.path }),
  })

  const upload = (files: readonly NewFile[]): void => {
    if (folder !== undefined && files.length > 0) queue.add(folder.path, files)
  }
  const remove = (entries: readonly FileEntry[]): void => {
    if (entries.length === 0 || changes.isPending) return
    changes.remove(entries)
    selection.clear()
    setResult(null)
  }
  const relocate = (operation: Relocating['operation'], entries: readonly FileEntry[]): void => {
    if (folder !== undefined) setRelocating({ operation, entries, from: folder.path })
  }
  const selectedOr = (entry: FileEntry): readonly FileEntry[] =>
    selection.entries.size > 0 ? [...selection.entries.values()] : [entry]
  const run = ({ kind, path: at }: Pick<FileEntry, 'kind' | 'path'>): void =>
    setJob(
      kind === 'directory'
        ? { workingDirectory: at }
        : { script: at, workingDirectory: folder?.path ?? '' },
    )
  const onKey = (key: string, entry: FileEntry | undefined): boolean => {
    if (key === 'Backspace') {
      if (folder?.parent != null) navigate(folderAddress(folder.parent))
    } else if (entry === undefined) return false
    else if (key === 'F2' && isWritable) setNaming({ kind: 'rename', entry })
    else if (key === 'Delete' && isWritable) remove(selectedOr(entry))
    else if (key === 'm' && isWritable) relocate('move', selectedOr(entry))
    else if (key === 'c') relocate('copy', selectedOr(entry))
    else if (key === 'Escape' && selection.entries.size > 0) selection.clear()
    else return false
    return true
  }

  return (
    <DropZone folder={folder?.path} onFiles={upload}>
      <HomeHead section="files" heading={heading}>
        <Button
          variant="default"
          leftSection={<IconFolderPlus size={18} />}
          disabled={folder?.writable !== true}
          onClick={() => folder !== undefined && setNaming({ kind: 'folder', folder: folder.path })}
        >
          New folder
        </Button>
        <UploadButton disabled={folder?.writable !== true} onFiles={upload} />
      </HomeHead>
      <div className={styles['place']}>
        <Trail trail={folder?.trail ?? []} />
        <TeamsBar />
        {folder !== undefined && isTextPath(folder.path) && (
          <Menu position="bottom-end" width={230}>
            <Menu.Target>
              <SmallButton rightSection={<IconChevronDown size={16} />}>
                Use this folder
              </SmallButton>
            </Menu.Target>
            <Menu.Dropdown>
              {ides.usable.map((ide) => (
                <Menu.Item key={ide} onClick={() => ides.open(folder.path, ide)}>
                  Open in {ides.titleOf(ide)}
                </Menu.Item>
              ))}
              <Menu.Item onClick={() => run({ kind: 'directory', path: folder.path })}>
                Run a job here…
              </Menu.Item>
              <Menu.Item
                onClick={() => void downloadAll([{ path: folder.path, kind: 'directory' }])}
              >
                Download as ZIP
              </Menu.Item>
            </Menu.Dropdown>
          </Menu>
        )}
        <SmallButton
          leftSection={<IconHistory size={16} />}
          onClick={() => navigate(versionsAddress())}
        >
          Versions
        </SmallButton>
        <SmallButton leftSection={<IconTrash size={16} />} onClick={() => setBinOpen(true)}>
          Bin
        </SmallButton>
      </div>
      <FolderDisk folder={folder} />
      <OpenHome folder={folder} />
      <div className={styles['tools']}>
        <SearchField
          label="Filter this folder"
          placeholder="Filter this folder"
          value={filter}
          onChange={setFilter}
          search={search}
        />
        <Checkbox
          label="Show hidden files"
          checked={choice.hidden}
          onChange={(event) => onChoice({ hidden: event.currentTarget.checked })}
        />
        <Hint role="status">
          {folder === undefined
            ? error === null && 'Loading the folder…'
            : formatCount(folder.total, 'entry', 'entries')}
        </Hint>
        <ActionBar
          selection={selection}
          changes={changes}
          result={result}
          isWritable={isWritable}
          onRelocate={relocate}
          onRemove={remove}
        />
      </div>
      <ClusterWarning text={clusters?.find(({ isDefault }) => isDefault)?.warning} />
      <PendingNote reason={pages.get(0)?.failureReason} />
      {error !== null && (
        <LoadProblem
          title="The folder could not be loaded"
          error={error}
          onRetry={() => refetch?.()}
        />
      )}
      {folder !== undefined && folder.total > 0 && (
        <EntryGrid
          total={folder.total}
          entryAt={entryAt}
          choice={choice}
          onChoice={onChoice}
          selection={selection}
          onShown={onShown}
          onKey={onKey}
          menuOf={(entry, isActive) => (
            <EntryMenu
              entry={entry}
              isActive={isActive}
              isWritable={isWritable}
              ides={ides.usable}
              onOpen={(ide) => ides.open(entry.path, ide)}
              onRun={() => run(entry)}
              onRename={() => setNaming({ kind: 'rename', entry })}
              onRelocate={(operation) => relocate(operation, [entry])}
              onRemove={() => remove([entry])}
            />
          )}
        />
      )}
      {folder?.total === 0 && (
        <Text c="dimmed" className={styles['empty']}>
          {filter === ''
            ? 'This folder is empty. Drop files or folders here to upload them.'
            : 'No name contains this text.'}
        </Text>
      )}
      <NameDialog naming={naming} onClose={() => setNaming(null)} />
      {relocating !== null && (
        <RelocateDialog
          relocating={relocating}
          onProgress={(text) => {
            setResult(text)
            selection.clear()
            changes.forget()
          }}
          onClose={() => setRelocating(null)}
        />
      )}
      <BinlessDialog changes={changes} />
      <BinDialog
        opened={isBinOpen}
        near={folder?.path ?? null}
        onChanged={changes.forget}
        onClose={() => setBinOpen(false)}
      />
      <NewJobDialog
        key={JSON.stringify(job)}
        opened={job !== null}
        scheduled={false}
        like={null}
        {...(job !== null && { start: job })}
        onClose={() => setJob(null)}
      />
    </DropZone>
  )
}

function useOpenFolder(): {
  readonly usable: readonly BuiltInIde[]
  readonly titleOf: (ide: BuiltInIde) => string
  readonly open: (folder: string, ide: BuiltInIde) => void
} {
  const all = useIdes().data ?? []
  const limits = useLimits()
  const versions = useVersions()
  const [settings] = useSettings()
  const create = useCreateSession((error) => showProblem('The folder could not be opened', error))
  const usable = allowedIdes(all, limits.data?.ides ?? null).filter(
    ({ state }) => state === 'installed',
  )
  return {
    usable: usable.map(({ name }) => name),
    titleOf: (ide) => usable.find(({ name }) => name === ide)?.title ?? ide,
    open(folder, ide) {
      if (create.isPending) return
      const name = (folder.split('/').at(-1) || folder).slice(0, 100)
      const chosen = usualVersions(ide, versions, (language) => firstVersion(language, settings))
      create.mutate({ ide, folder, name, ...chosen })
    },
  }
}
