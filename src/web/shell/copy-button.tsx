import { Button } from '@mantine/core'
import { useTimeout } from '@mantine/hooks'
import { IconCheck, IconCopy } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'

/** A button that copies a text and shows the result for two seconds. */
export function CopyButton({
  text,
  label,
  size = 'compact-md',
}: {
  text: string
  label: string
  size?: 'compact-md' | 'sm'
}): ReactNode {
  const [outcome, setOutcome] = useState<'copied' | 'failed' | null>(null)
  const { start } = useTimeout(() => setOutcome(null), 2000)

  const copy = async (): Promise<void> => {
    setOutcome((await copyText(text)) ? 'copied' : 'failed')
    start()
  }

  return (
    <Button
      variant="default"
      size={size}
      fz="sm"
      leftSection={outcome === 'copied' ? <IconCheck size={16} /> : <IconCopy size={16} />}
      onClick={() => void copy()}
      aria-live="polite"
    >
      {outcome === 'copied' ? 'Copied' : outcome === 'failed' ? 'Copy it manually' : label}
    </Button>
  )
}

/** Copies text to the clipboard; returns false on failure. Works on plain HTTP too, where the clipboard API is missing. */
async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    return copyBySelection(text)
  }
}

function copyBySelection(text: string): boolean {
  const focused = document.activeElement
  const area = document.createElement('textarea')
  area.value = text
  area.style.position = 'fixed'
  area.style.opacity = '0'
  // An open dialog traps the focus, so the text area must be inside it.
  const host = focused?.closest('[role="dialog"]') ?? document.body
  host.append(area)
  area.select()
  const copied = document.execCommand('copy')
  area.remove()
  if (focused instanceof HTMLElement) focused.focus()
  return copied
}
