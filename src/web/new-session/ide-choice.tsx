import { Skeleton, Stack, Text } from '@mantine/core'
import type { UseQueryResult } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { IdeStatus } from '../../ides/ide.ts'
import type { IdeName } from '../../config/ide-names.ts'
import { useMe } from '../api/queries.ts'
import { CommandLine } from '../shell/command-line.tsx'
import { LoadProblem } from '../shell/load-problem.tsx'
import { IdeOption } from './ide-option.tsx'
import styles from './ide-option.module.css'

/** True for an IDE that can be chosen now, or soon. */
function isShown({ state }: IdeStatus): boolean {
  return state !== 'missing'
}

/** The choice of an IDE, each with its state. */
export function IdeChoice({
  ides,
  offered,
  chosen,
  onChoose,
}: {
  ides: UseQueryResult<readonly IdeStatus[]>
  /** The IDEs that the user may start; undefined until known. */
  offered: readonly IdeStatus[] | undefined
  chosen: IdeName | null
  onChoose: (ide: IdeName) => void
}): ReactNode {
  if (ides.data === undefined && ides.error !== null) {
    return (
      <LoadProblem
        title="The IDEs could not be loaded"
        error={ides.error}
        onRetry={() => ides.refetch()}
      />
    )
  }
  const none = offered?.every(({ state }) => state !== 'installed') === true
  return (
    <fieldset className={styles['choice']}>
      <legend className={styles['legend']}>IDE</legend>
      <div className={styles['ides']}>
        {offered === undefined && <Skeleton height={64} radius="md" />}
        {offered?.filter(isShown).map((ide) => (
          <IdeOption
            key={ide.name}
            ide={ide}
            chosen={ide.name === chosen && ide.state === 'installed'}
            onChoose={() => onChoose(ide.name)}
          />
        ))}
        {none && (
          <Text size="sm" c="dimmed">
            {offered.length === 0
              ? 'Your administrator does not allow you to start an IDE.'
              : 'No IDE is installed yet. You can start a session when one is installed.'}
          </Text>
        )}
      </div>
      <MissingIdes ides={offered?.filter((ide) => !isShown(ide)) ?? []} />
    </fieldset>
  )
}

/** Names the IDEs that are not installed. Only administrators see how to install them. */
function MissingIdes({ ides }: { ides: readonly IdeStatus[] }): ReactNode {
  const isAdministrator = useMe().data?.role === 'administrator'
  if (ides.length === 0) return null
  return (
    <div>
      <Text size="sm" c="dimmed">
        Not installed: {ides.map(({ title }) => title).join(', ')}
      </Text>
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
