import { useCallback, useLayoutEffect, useRef, useState, type RefObject } from 'react'
import { layRows, rowHeight, type LaidRows } from './lay-rows.ts'
import {
  positionAfterScroll,
  rowsAt,
  scrollHeightOf,
  scrollTopOf,
  type Geometry,
  type ScrollPosition,
} from './scroll-range.ts'

const IDLE_MS = 200
const ROW_PX = 20

/** The scroll state of a log. The lines from `first` to before `end` are rendered; `height` is that of the whole content. */
export interface LogScroll {
  readonly scroller: RefObject<HTMLDivElement | null>
  readonly rows: RefObject<HTMLDivElement | null>
  readonly position: ScrollPosition
  readonly first: number
  readonly end: number
  readonly height: number
  readonly viewPx: number
  readonly topLine: () => number
  readonly go: (place: ScrollPosition) => void
  /** Stops following the end of the output. */
  readonly stay: () => void
  readonly onScroll: () => void
}

/** Scrolls through any number of lines. Renders only the visible ones, and scales the scroll bar for very long output. */
export function useLogScroll({
  total,
  readEnd,
  wrap,
  initial,
}: {
  total: number
  /** The end of the loaded lines, so that a user who follows the output never sees gaps. */
  readEnd: number
  wrap: boolean
  initial: ScrollPosition
}): LogScroll {
  const scroller = useRef<HTMLDivElement>(null)
  const rows = useRef<HTMLDivElement>(null)
  const [place, setPlace] = useState(initial)
  const lines = place.at === 'end' ? readEnd : total
  const [sizes, setSizes] = useState({ viewPx: 0, rowPx: ROW_PX })
  const [meanPx, setMeanPx] = useState(ROW_PX)
  const geometry: Geometry = { lines, wrap, ...sizes, meanPx: wrap ? meanPx : sizes.rowPx }
  const { first, end } = rowsAt(place, geometry)
  const height = Math.max(scrollHeightOf(geometry), sizes.viewPx)

  const latest = useRef({ geometry, first, place })
  const laid = useRef<LaidRows>({ line: 0, px: 0, isEnd: true, meanPx: ROW_PX })
  const scrollTop = useRef(0)
  const moving = useRef(false)
  const sent = useRef(false)
  const idle = useRef<ReturnType<typeof setTimeout>>(undefined)

  const align = useCallback((): void => {
    const element = scroller.current
    if (element === null) return
    const wanted = scrollTopOf(
      shownPlace(latest.current.place, laid.current),
      latest.current.geometry,
    )
    // The user may have scrolled since the last scroll event. Setting the position again would undo that.
    if (Math.abs(scrollTop.current - wanted) < 1) return
    element.scrollTop = wanted
    // Reads back the rounded value, so that the resulting scroll event counts as no movement.
    scrollTop.current = element.scrollTop
  }, [])

  useLayoutEffect(() => {
    const element = scroller.current
    if (element === null) return undefined
    const measure = (): void => {
      const rowPx = Number.parseFloat(getComputedStyle(element).lineHeight) || ROW_PX
      setSizes((known) => {
        const viewPx = element.clientHeight
        return known.viewPx === viewPx && known.rowPx === rowPx ? known : { viewPx, rowPx }
      })
    }
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    measure()
    return () => {
      observer.disconnect()
      clearTimeout(idle.current)
    }
  }, [])

  useLayoutEffect(() => {
    latest.current = { geometry, first, place }
    if (rows.current === null || geometry.viewPx === 0) return
    laid.current = layRows(rows.current, place, { first, end, ...geometry })
    const mean = laid.current.meanPx
    // The average is exact if all rows are rendered. Otherwise it is an estimate that changes rarely, as it moves the scroll bar.
    const isFar = first === 0 && end === lines ? 0.01 : meanPx / 5
    if (wrap && Math.abs(mean - meanPx) > isFar) setMeanPx(mean)
    // A jump to a line near the end must show that line, not follow the end.
    if (laid.current.isEnd && place.at !== 'end' && !sent.current) setPlace({ at: 'end' })
    if (!moving.current || place.at === 'end') align()
  })

  const onScroll = useCallback((): void => {
    const element = scroller.current
    if (element === null) return
    const delta = element.scrollTop - scrollTop.current
    scrollTop.current = element.scrollTop
    if (delta === 0) return
    moving.current = true
    sent.current = false
    clearTimeout(idle.current)
    idle.current = setTimeout(() => {
      moving.current = false
      align()
    }, IDLE_MS)
    const known = latest.current
    const from = { at: 'line', line: laid.current.line, px: laid.current.px } as const
    const move = { scrollTop: element.scrollTop, delta }
    setPlace(
      positionAfterScroll(from, move, known.geometry, (line) =>
        rowHeight(rows.current, line - known.first, known.geometry.rowPx),
      ),
    )
  }, [align])

  const go = useCallback((to: ScrollPosition): void => {
    moving.current = false
    sent.current = to.at === 'line' && to.line > 0
    clearTimeout(idle.current)
    setPlace(to)
  }, [])
  const stay = useCallback((): void => {
    setPlace({ at: 'line', line: laid.current.line, px: laid.current.px })
  }, [])
  const topLine = useCallback((): number => laid.current.line, [])
  const { viewPx } = sizes
  return {
    scroller,
    rows,
    position: place,
    first,
    end,
    height,
    viewPx,
    topLine,
    go,
    stay,
    onScroll,
  }
}

function shownPlace(place: ScrollPosition, { line, px }: LaidRows): ScrollPosition {
  return place.at === 'end' ? place : { at: 'line', line, px }
}
