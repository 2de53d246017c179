import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useEffect, useState } from 'react'
import { useSearch } from 'wouter'
import { useServices } from '../../api/services.tsx'
import { DiskUse } from '../../disks/disk-use.tsx'
import { UploadPanel } from '../upload/upload-panel.tsx'
import { isRunning, type Upload, UploadQueue } from '../upload/upload-queue.ts'
import { FolderSection } from './folder-section.tsx'
import { FOLDERS, type ListChoice } from './folder-query.ts'

/** Many small uploads must not load the folder after each file. */
const REFRESH_MS = 500

/** Fast progress must not keep the browser busy. */
const SHOW_MS = 200

/** Uploads continue while other pages are open, so they do not belong to a component. */
let shared: UploadQueue | undefined

/** The user's files on the server. `?path=` in the address names the folder. */
export function FilesPage(): ReactNode {
  const path = new URLSearchParams(useSearch()).get('path')
  const [choice, setChoice] = useState<ListChoice>({
    sort: 'name',
    descending: false,
    hidden: false,
  })
  const uploads = useUploads()
  const queries = useQueryClient()
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const refresh = (): void => {
      timer = undefined
      void queries.invalidateQueries({ queryKey: FOLDERS })
    }
    const end = uploads.queue.onDone(() => {
      timer ??= setTimeout(refresh, REFRESH_MS)
    })
    return () => {
      end()
      clearTimeout(timer)
    }
  }, [uploads.queue, queries])
  return (
    <>
      <DiskUse isAlert />
      <FolderSection
        key={path ?? ''}
        path={path}
        choice={choice}
        onChoice={(changes) => setChoice({ ...choice, ...changes })}
        queue={uploads.queue}
      />
      <DiskUse />
      <UploadPanel uploads={uploads.list} queue={uploads.queue} />
    </>
  )
}

/** Returns the uploads of this browser tab. */
function useUploads(): { readonly queue: UploadQueue; readonly list: readonly Upload[] } {
  const { api } = useServices()
  const queue = (shared ??= new UploadQueue({ api }))
  const [list, setList] = useState(queue.uploads)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const show = (): void => {
      timer = undefined
      setList(queue.uploads())
    }
    const end = queue.subscribe(() => {
      timer ??= setTimeout(show, SHOW_MS)
    })
    show()
    return () => {
      clearTimeout(timer)
      end()
    }
  }, [queue])
  return { queue, list }
}

window.addEventListener('beforeunload', (event) => {
  const isBusy = shared?.uploads().some((each) => isRunning(each) || each.state === 'waiting')
  if (isBusy === true) event.preventDefault()
})
