import { Skeleton, Stack, Text, TextInput } from '@mantine/core'
import type { UseQueryResult } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { IdeName } from '../../config/ide-names.ts'
import { useMe } from '../api/queries.ts'
import { CommandLine } from '../shell/command-line.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { Hint } from '../shell/texts.ts'
import { FEW_OFFERS, foundOffers, type IdeOffer } from './ide-offers.ts'
import { IdeOption } from './ide-option.tsx'
import { recentIdes } from './remembered-ide.ts'
import styles from './ide-option.module.css'

/** True for an IDE that can be chosen now, or soon. */
function isShown({ state }: IdeOffer): boolean {
  return state !== 'missing'
}

export function IdeChoice({
  ides,
  offered,
  chosen,
  onChoose,
}: {
  ides: UseQueryResult<readonly IdeOffer[]>
  /** The IDEs that the user may start; undefined until known. */
  offered: readonly IdeOffer[] | undefined
  chosen: IdeName | null
  onChoose: (ide: IdeName) => void
}): ReactNode {
  const [search, setSearch] = useState('')
  if (ides.data === undefined && ides.error !== null) {
    return (
      <LoadProblem title="The IDEs could not be loaded" error={ides.error} onRetry={ides.refetch} />
    )
  }
  const none = offered?.every(({ state }) => state !== 'installed') === true
  const all = offered?.filter(isShown) ?? []
  const isMany = all.length > FEW_OFFERS
  const found = (text: string) => (isMany ? foundOffers(all, text, recentIdes()) : all)
  const shown = found(search)
  const find = (text: string): void => {
    setSearch(text)
    // Enter starts the chosen one, so the search must not hide it.
    const usable = found(text).filter(({ state }) => state === 'installed')
    if (usable[0] !== undefined && usable.every(({ name }) => name !== chosen))
      onChoose(usable[0].name)
  }
  return (
    <fieldset className={styles['choice']}>
      <legend className={styles['legend']}>
        {all.some(({ app }) => app) ? 'IDE or app' : 'IDE'}
      </legend>
      {isMany && (
        <TextInput
          type="search"
          aria-label="Search IDEs and apps"
          placeholder="Search"
          mb="xs"
          autoFocus
          data-autofocus
          value={search}
          onChange={(event) => find(event.currentTarget.value)}
          onKeyDown={(event) =>
            event.key === 'Enter' && shown.length === 0 && event.preventDefault()
          }
        />
      )}
      <div className={styles['ides']} data-many={isMany}>
        {offered === undefined && <Skeleton height={64} radius="md" />}
        {shown.map((ide) => (
          <IdeOption
            key={ide.name}
            ide={ide}
            chosen={ide.name === chosen && ide.state === 'installed'}
            takesFocus={!isMany}
            onChoose={() => onChoose(ide.name)}
          />
        ))}
        {isMany && shown.length === 0 && <Hint role="status">Nothing matches your search.</Hint>}
        {none && (
          <Hint>
            {offered.length === 0
              ? 'Your administrator does not allow you to start an IDE.'
              : 'No IDE is installed yet. You can start a session when one is installed.'}
          </Hint>
        )}
      </div>
      <MissingIdes ides={offered?.filter((ide) => !isShown(ide)) ?? []} />
    </fieldset>
  )
}

/** Names the IDEs that are not installed. Only administrators see how to install them. */
function MissingIdes({ ides }: { ides: readonly IdeOffer[] }): ReactNode {
  const isAdministrator = useMe().data?.role === 'administrator'
  if (ides.length === 0) return null
  return (
    <div>
      <Hint>Not installed: {ides.map(({ title }) => title).join(', ')}</Hint>
      {isAdministrator && (
        <details>
          <summary>How to install</summary>
          <Stack gap={6} mt="xs">
            {ides.map(({ name, title, message, mend }) => (
              <div key={name}>
                <Text size="sm">
                  {title}: {message}
                </Text>
                {mend !== null && <CommandLine command={mend} />}
              </div>
            ))}
          </Stack>
        </details>
      )}
    </div>
  )
}
