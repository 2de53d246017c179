import { Group } from '@mantine/core'
import {
  type ReactNode,
  useEffect,
  useEffectEvent,
  useMemo,
  useRef,
  useState,
  useTransition,
} from 'react'
import { SmallButton } from '../../../shell/buttons.tsx'
import { Hint } from '../../../shell/texts.ts'
import { Notes } from '../notes.tsx'
import { RawText } from '../text/raw-text.tsx'
import shared from '../view.module.css'
import { CellView } from './cell-view.tsx'
import { countAfterStep, splitIntoParts } from './notebook-parts.ts'
import { type Notebook, parseNotebook } from './parse-notebook.ts'

export function NotebookView({
  text,
  path,
  name,
}: {
  text: string
  path: string
  name: string
}): ReactNode {
  const notebook = useMemo(() => parseNotebook(text), [text])
  if (notebook === null) {
    return (
      <>
        <Notes notes={['This file is not a valid notebook of format 4, so it appears as text.']} />
        <RawText start={{ text, isWhole: true }} name={name} />
      </>
    )
  }
  return <Cells key={path} notebook={notebook} path={path} />
}

/** Draws the cells step by step while the reader scrolls, so that the first screen does not wait for the others. */
function Cells({ notebook, path }: { notebook: Notebook; path: string }): ReactNode {
  const parts = useMemo(() => splitIntoParts(notebook.cells), [notebook])
  const [{ count, focusedPart }, setDrawn] = useState<{ count: number; focusedPart?: number }>(
    () => ({ count: countAfterStep(parts, 0) }),
  )
  const [isDrawingAll, startDrawingAll] = useTransition()
  const panel = useRef<HTMLDivElement>(null)
  // The pressed button disappears or moves below the new parts, so the keyboard must continue elsewhere.
  useEffect(() => {
    if (focusedPart === undefined) return
    const part = panel.current?.querySelector<HTMLElement>(`[data-part="${focusedPart}"]`)
    part?.setAttribute('tabindex', '-1')
    part?.focus({ preventScroll: true })
  }, [focusedPart])
  const hasMore = count < parts.sizes.length
  const nextCount = countAfterStep(parts, count)
  return (
    <>
      {hasMore && (
        <Group justify="space-between" gap="xs" mb="xs">
          <Hint>More appears as you scroll. To search or print the notebook, show all of it.</Hint>
          <SmallButton
            loading={isDrawingAll}
            onClick={() => startDrawingAll(() => setDrawn({ count: Infinity, focusedPart: 0 }))}
          >
            Show all
          </SmallButton>
        </Group>
      )}
      <div ref={panel} className={shared['panel']}>
        {parts.cells
          .filter(({ firstPart }) => firstPart < count)
          .map(({ cell, firstPart }, index) => (
            <CellView
              key={index}
              cell={cell}
              number={index + 1}
              firstPart={firstPart}
              outputCount={Math.min(cell.outputs.length, count - firstPart - 1)}
              language={notebook.language}
              path={path}
            />
          ))}
        {hasMore && !isDrawingAll && (
          <NextStep
            key={`after ${count}`}
            onNear={() => setDrawn({ count: nextCount })}
            onPress={() => setDrawn({ count: nextCount, focusedPart: count })}
          />
        )}
      </div>
    </>
  )
}

/** The end of what is drawn. Keyboards and screen readers may reach it before it scrolls near the window. */
function NextStep({ onNear, onPress }: { onNear: () => void; onPress: () => void }): ReactNode {
  const button = useRef<HTMLButtonElement>(null)
  const approach = useEffectEvent(() => {
    if (document.activeElement !== button.current) onNear()
  })
  useEffect(() => {
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) approach()
      },
      { rootMargin: '100% 0px' },
    )
    if (button.current !== null) observer.observe(button.current)
    return () => observer.disconnect()
  }, [])
  return (
    <SmallButton ref={button} mt="md" onClick={onPress}>
      Show more
    </SmallButton>
  )
}
