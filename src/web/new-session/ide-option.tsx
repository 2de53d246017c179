import { Progress, Stack, Text } from '@mantine/core'
import { useId, type ReactNode } from 'react'
import { IdeIcon } from '../ides/ide-icon.tsx'
import { CommandLine } from '../shell/command-line.tsx'
import { Hint, RowName } from '../shell/texts.ts'
import type { IdeOffer } from './ide-offers.ts'
import styles from './ide-option.module.css'

/** An IDE as a card with a radio button. The help for a missing IDE is outside the label, so that it can be clicked. */
export function IdeOption({
  ide,
  chosen,
  takesFocus,
  onChoose,
}: {
  ide: IdeOffer
  chosen: boolean
  takesFocus: boolean
  onChoose: () => void
}): ReactNode {
  const id = useId()
  const usable = ide.state === 'installed'
  return (
    <div className={styles['option']} data-chosen={chosen} data-usable={usable}>
      <label className={styles['label']}>
        <input
          type="radio"
          name="ide"
          value={ide.name}
          checked={chosen}
          disabled={!usable}
          autoFocus={chosen && takesFocus}
          data-autofocus={(chosen && takesFocus) || undefined}
          onChange={onChoose}
          aria-label={ide.title}
          aria-describedby={id}
        />
        <IdeIcon ide={ide.name} />
        <span>
          <RowName display="block">{ide.title}</RowName>
          <Hint component="span" id={id}>
            {describe(ide)}
          </Hint>
        </span>
      </label>
      {ide.state === 'installing' && (
        <Progress
          value={ide.percent ?? 0}
          aria-label={`Installing ${ide.title}`}
          mt="sm"
          animated
        />
      )}
      {ide.state === 'failed' && (
        <Stack gap={6} mt="xs">
          {ide.message !== null && <Text size="sm">{ide.message}</Text>}
          {ide.mend !== null && <CommandLine command={ide.mend} />}
        </Stack>
      )}
    </div>
  )
}

function describe({ state, version, step, percent, app }: IdeOffer): string {
  if (app !== undefined) return app.description ?? (app.kind === 'desktop' ? 'Desktop' : 'App')
  switch (state) {
    case 'installed':
      return version === null ? 'Installed' : `Version ${version}`
    case 'installing':
      return [step ?? 'Installing', ...(percent === null ? [] : [`${Math.floor(percent)} %`])].join(
        ' · ',
      )
    case 'missing':
      return version === null ? 'Not installed' : `Version ${version} cannot be used`
    case 'failed':
      return 'Installation failed'
  }
}
