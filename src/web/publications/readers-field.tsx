import { Switch, TextInput } from '@mantine/core'
import { useState, type ReactNode } from 'react'
import { parseNames } from '../../api/publications/publication-words.ts'
import { EVERYBODY } from '../../publications/audience.ts'

export function ReadersField({
  readers,
  onChange,
}: {
  readers: readonly string[]
  onChange: (readers: readonly string[]) => void
}): ReactNode {
  const [typed, setTyped] = useState<string>()
  const isForAll = readers.includes(EVERYBODY)
  const text = typed ?? readers.filter((name) => name !== EVERYBODY).join(', ')
  const change = (next: string, isNowForAll: boolean): void => {
    setTyped(next)
    onChange(isNowForAll ? [EVERYBODY] : parseNames(next).filter((name) => name !== EVERYBODY))
  }
  return (
    <>
      <TextInput
        label="Readers"
        description="Users, groups and teams, with commas between them. If it is empty, only you can open it."
        placeholder="ada, @finance, team:survey"
        autoCapitalize="off"
        spellCheck={false}
        disabled={isForAll}
        value={text}
        onChange={(event) => change(event.currentTarget.value, false)}
      />
      <Switch
        label="Everybody who is signed in"
        checked={isForAll}
        onChange={(event) => change(text, event.currentTarget.checked)}
      />
    </>
  )
}
