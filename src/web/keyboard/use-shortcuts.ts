import { useEffect, useRef } from 'react'
import { useSettings } from '../settings/use-settings.ts'

const TYPING =
  'input:not([type="checkbox"], [type="radio"], [type="button"]), textarea, select, [contenteditable="true"]'
const COVER = '[role="dialog"], [role="menu"], [role="listbox"]'

/** The parts of a keyboard event that decide whether it is a shortcut. */
interface KeyPress {
  readonly key: string
  readonly ctrlKey: boolean
  readonly altKey: boolean
  readonly metaKey: boolean
  readonly repeat: boolean
  readonly isComposing: boolean
  readonly defaultPrevented: boolean
}

/** The focus at the time of a key press. */
interface KeyPlace {
  /** True in a field that accepts text or selects by first letter. */
  readonly typing: boolean
  /** True while a dialog or a menu is open. */
  readonly covered: boolean
}

/** Runs the action of a key while the component is mounted and shortcuts are on. */
export function useShortcuts(actions: Readonly<Record<string, () => void>>): void {
  const [{ shortcuts }] = useSettings()
  const latest = useRef(actions)
  useEffect(() => {
    latest.current = actions
  })
  useEffect(() => {
    if (!shortcuts) return undefined
    const onKeyDown = (event: KeyboardEvent): void => {
      const typing = event.target instanceof Element && event.target.closest(TYPING) !== null
      const key = toShortcut(event, { typing, covered: document.querySelector(COVER) !== null })
      const action = key === null ? undefined : latest.current[key]
      if (action === undefined) return
      // Otherwise the key would be typed into the field that the action focuses.
      event.preventDefault()
      action()
    }
    document.addEventListener('keydown', onKeyDown)
    return () => document.removeEventListener('keydown', onKeyDown)
  }, [shortcuts])
}

/** Returns the key if the event may be a shortcut: a single key, not held down, not while typing or in a dialog. */
export function toShortcut(press: KeyPress, { typing, covered }: KeyPlace): string | null {
  if (typing || covered || press.defaultPrevented || press.repeat || press.isComposing) return null
  if (press.ctrlKey || press.altKey || press.metaKey) return null
  return press.key.length === 1 ? press.key.toLowerCase() : null
}
