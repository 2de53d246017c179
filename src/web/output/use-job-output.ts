import { useDocumentVisibility } from '@mantine/hooks'
import { useEffect, useState, useSyncExternalStore } from 'react'
import { useServices } from '../api/services.tsx'
import { doublingPause, ReconnectingSource } from '../live/reconnecting-source.ts'
import { LineWindows, type WindowsState } from './line-windows.ts'
import type { LinesResponse, OutputSize } from './output-line.ts'

const LOST_AFTER_MS = 3000
// Beyond the end of any output: the stream then reports only the size, and the visible lines are loaded separately.
const BEYOND = 999_999_999_999_999

export interface JobOutput {
  readonly windows: LineWindows
  readonly state: WindowsState
  /** True after three seconds without a connection. */
  readonly lost: boolean
}

export function useJobOutput(jobId: string): JobOutput {
  const { api } = useServices()
  const [windows] = useState(
    () =>
      new LineWindows({
        read: (from, count, signal) => {
          const query = `from=${from}&count=${count}`
          return api.request<LinesResponse>('GET', `${pathOf(jobId)}/lines?${query}`, { signal })
        },
      }),
  )
  const state = useSyncExternalStore(windows.subscribe, windows.state)
  useEffect(() => {
    windows.want(0, 0)
    return () => windows.stop()
  }, [windows])
  const visible = useDocumentVisibility() === 'visible'
  // Follows only after the first lines are loaded.
  const follow = visible && state.size !== null && !state.size.complete
  return { windows, state, lost: useGrowth(jobId, windows, follow) }
}

export function pathOf(jobId: string): string {
  return `/jobs/${encodeURIComponent(jobId)}`
}

function useGrowth(jobId: string, windows: LineWindows, follow: boolean): boolean {
  const { api } = useServices()
  const [lost, setLost] = useState(false)
  useEffect(() => {
    if (!follow) return undefined
    let timer: ReturnType<typeof setTimeout> | undefined
    const source = new ReconnectingSource({
      open: () => api.events(`${pathOf(jobId)}/output/events?from=${BEYOND}`),
      pause: (n) => doublingPause(n, Math.random()),
      onOpen: () => {
        clearTimeout(timer)
        timer = undefined
        setLost(false)
      },
      onLost: () => {
        timer ??= setTimeout(() => setLost(true), LOST_AFTER_MS)
      },
      events: {
        size: (data) => windows.grown(data as OutputSize),
        end: () => {
          source.stop()
          const { size } = windows.state()
          if (size !== null) windows.grown({ ...size, complete: true })
        },
      },
    })
    source.start()
    return () => {
      clearTimeout(timer)
      source.stop()
      setLost(false)
    }
  }, [api, jobId, windows, follow])
  return lost
}
