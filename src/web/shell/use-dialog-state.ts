import { useState } from 'react'

/** Like `useState`, but the value returns to `initial` whenever the dialog opens. */
export function useDialogState<T>(opened: boolean, initial: T): readonly [T, (value: T) => void] {
  const [state, setState] = useState({ opened, value: initial })
  const setValue = (value: T): void => setState((before) => ({ ...before, value }))
  if (state.opened === opened) return [state.value, setValue]
  const value = opened ? initial : state.value
  setState({ opened, value })
  return [value, setValue]
}
