/** The maximum height of an element: Firefox renders nothing beyond 17.9 million px. */
export const MAX_SCROLL_PX = 8_000_000

/** The scroll position: at the end, following new output, or with a line at the top and `px` of it above the edge. */
export type ScrollPosition =
  | { readonly at: 'end' }
  | { readonly at: 'line'; readonly line: number; readonly px: number }

/** The measures for scrolling, in px. */
export interface Geometry {
  readonly lines: number
  /** The height of a line that is not wrapped. */
  readonly rowPx: number
  /** The average height of the lines rendered so far. */
  readonly meanPx: number
  readonly viewPx: number
  readonly wrap: boolean
}

export const START: ScrollPosition = { at: 'line', line: 0, px: 0 }

export function scrollHeightOf({ lines, meanPx }: Geometry): number {
  return Math.min(lines * meanPx, MAX_SCROLL_PX)
}

/** True if the scroll bar is not scaled, so that each of its positions is exactly one place in the output. */
export function isExact({ lines, meanPx, wrap }: Geometry): boolean {
  return !wrap && lines * meanPx <= MAX_SCROLL_PX
}

export function scrollTopOf(place: ScrollPosition, geometry: Geometry): number {
  const most = mostScrollTop(geometry)
  if (place.at === 'end') return most
  return clamp((place.line * geometry.meanPx + place.px) * scaleOf(geometry), 0, most)
}

export function positionAt(scrollTop: number, geometry: Geometry): ScrollPosition {
  const most = mostScrollTop(geometry)
  if (scrollTop >= most - 1) return { at: 'end' }
  const line = Math.max(0, scrollTop) / scaleOf(geometry) / geometry.meanPx
  const whole = Math.floor(line)
  return { at: 'line', line: whole, px: (line - whole) * geometry.meanPx }
}

/**
 * Returns the place after the scroll bar has moved to `scrollTop` by `delta`. Up to two views, the output moves by exactly
 * `delta`, so that reading is smooth; beyond that, the position of the scroll bar decides. `shown` was at the top before.
 */
export function positionAfterScroll(
  shown: Extract<ScrollPosition, { at: 'line' }>,
  move: { readonly scrollTop: number; readonly delta: number },
  geometry: Geometry,
  heightOf: (line: number) => number,
): ScrollPosition {
  const { scrollTop, delta } = move
  const near = 2 * geometry.viewPx
  if (isExact(geometry) || Math.abs(delta) > near) return positionAt(scrollTop, geometry)
  const moved = movedBy(shown, delta, geometry.lines, heightOf)
  const { meanPx, lines } = geometry
  if (scrollTop <= 0 && moved.line * meanPx < near) return START
  const isLast = scrollTop >= mostScrollTop(geometry) - 1
  return isLast && (lines - moved.line) * meanPx < near ? { at: 'end' } : moved
}

/** Moves a place by `delta` px, but not before the first line or after the last one. */
export function movedBy(
  from: Extract<ScrollPosition, { at: 'line' }>,
  delta: number,
  lines: number,
  heightOf: (line: number) => number,
): Extract<ScrollPosition, { at: 'line' }> {
  let { line } = from
  let px = from.px + delta
  while (px < 0 && line > 0) {
    line -= 1
    px += heightOf(line)
  }
  while (line < lines - 1 && px >= heightOf(line)) {
    px -= heightOf(line)
    line += 1
  }
  return { at: 'line', line, px: Math.max(0, px) }
}

/** Returns the lines to render for a place: the visible ones, one more view above, and some below. */
export function rowsAt(
  place: ScrollPosition,
  { lines, rowPx, viewPx }: Geometry,
): { readonly first: number; readonly end: number } {
  const view = Math.ceil(viewPx / rowPx) + 1
  const top = place.at === 'end' ? lines - view : place.line
  return { first: clamp(top - view, 0, lines), end: clamp(top + view + 10, 0, lines) }
}

function mostScrollTop(geometry: Geometry): number {
  return Math.max(0, scrollHeightOf(geometry) - geometry.viewPx)
}

// The movement of the scroll bar for one px of the output.
function scaleOf(geometry: Geometry): number {
  const { lines, meanPx, viewPx } = geometry
  const most = lines * meanPx - viewPx
  return most <= 0 ? 1 : mostScrollTop(geometry) / most
}

function clamp(value: number, least: number, most: number): number {
  return Math.max(least, Math.min(value, most))
}
