import { Button, Group, Stack, Text } from '@mantine/core'
import { IconRefresh } from '@tabler/icons-react'
import { useState, type ReactNode } from 'react'
import { DEFAULT_ID, type Language, type VersionView } from '../../environments/language-version.ts'
import { useRescan, useVersions } from '../api/queries.ts'
import { useSettings } from '../settings/use-settings.ts'
import { Hint } from '../shell/texts.ts'
import { automaticLabel, hasProjectR, type VersionScope } from './automatic-version.ts'
import styles from './ide-option.module.css'
import { KernelOffers } from './kernel-offers.tsx'
import { environmentOf, type VersionOffer } from './offered-versions.ts'
import { firstVersion, rememberR } from './remembered-version.ts'
import { VersionSelect } from './version-select.tsx'

const TITLES: Readonly<Record<Language, string>> = { python: 'Python', r: 'R' }
const LANGUAGES = ['python', 'r'] as const

interface LanguageChoice extends VersionOffer {
  readonly language: Language
  readonly automatic: string
  readonly value: string
  readonly choose: (id: string) => void
}

/** The available versions of Python and R, and the chosen ones. */
export interface VersionsChoice {
  readonly languages: readonly LanguageChoice[]
  /** True until the versions are known. Until then, `wanted` has the preselected ones, which the server checks. */
  readonly isLoading: boolean
  /** The reason why the versions could not be loaded. */
  readonly error: Error | null
  /** The versions to start with; null for the default of the account. */
  readonly wanted: Readonly<Record<Language, string | null>>
  readonly remember: () => void
  /** The image that decides instead. */
  readonly image?: string
}

const NO_VERSIONS: VersionsChoice = {
  languages: [],
  isLoading: false,
  error: null,
  wanted: { python: null, r: null },
  remember: () => {},
}

/**
 * Manages the choice among the Python and R versions that `offered` returns. A job starts with `first` or the default.
 * A new session starts with the settings or with earlier choices.
 */
export function useVersionChoice(
  offered: (language: Language, versions: readonly VersionView[]) => VersionOffer,
  place: VersionScope & { readonly isSession?: boolean },
  first: Readonly<Record<Language, string | null>> | null = null,
): VersionsChoice {
  const { data: versions, error } = useVersions()
  const isLoading = versions === undefined && error === null
  const [settings] = useSettings()
  const [chosen, setChosen] = useState<Partial<Record<Language, string>>>({})
  const remembered = place.isSession ? environmentOf(place.folder, versions ?? []) : ''
  const languages = LANGUAGES.map((language) => {
    const offer = versions === undefined ? { options: [], note: null } : offered(language, versions)
    const isDecided = language === 'r' && hasProjectR(place.folder, versions ?? [])
    const usual =
      place.isSession && !isDecided
        ? firstVersion(language, settings) || (language === 'python' ? remembered : '')
        : ''
    const begin = first === null ? usual : (first[language] ?? '')
    const request = chosen[language] ?? begin
    const isOffered = offer.options.some(({ value }) => value === request)
    // The previous version is kept if the versions cannot be loaded.
    const unread = isLoading ? begin : (first?.[language] ?? '')
    const value = versions === undefined ? unread : isOffered ? request : ''
    const choose = (id: string): void => setChosen((before) => ({ ...before, [language]: id }))
    const automatic = automaticLabel(language, versions ?? [], place)
    return { language, ...offer, automatic, value, choose }
  })
  if (place.image !== undefined) return { ...NO_VERSIONS, image: place.image }
  const [python, r] = languages.map(({ value }) => (value === '' ? null : value))
  const isForgotten = remembered !== '' && chosen.python === ''
  return {
    languages: languages.filter(
      (offer) => offer.options.length > 0 || offer.note !== null || 'withoutKernel' in offer,
    ),
    isLoading,
    error,
    wanted: { python: isForgotten ? DEFAULT_ID : (python ?? null), r: r ?? null },
    remember: () => {
      for (const { language, value, options } of languages) {
        if (language === 'r' && options.length > 0) rememberR(value)
      }
    },
  }
}

/** A select or a note for each language, with a button that searches for versions again. */
export function VersionChoice({ choice }: { choice: VersionsChoice }): ReactNode {
  const rescan = useRescan()
  const python = choice.languages.find(({ language }) => language === 'python')
  const problem = rescan.error ?? choice.error
  if (choice.image !== undefined)
    return <Hint>Python and R are those of the image {choice.image}.</Hint>
  if (choice.isLoading) {
    return <Hint>Searching for versions of Python and R… You need not wait for them.</Hint>
  }
  if (choice.languages.length === 0 && problem === null) return null
  return (
    <Stack gap={6} role="group" aria-label="Versions">
      <div className={styles['versions']}>
        {choice.languages.map(({ language, automatic, options, note, value, choose }) =>
          options.length > 0 ? (
            <VersionSelect
              key={language}
              label={TITLES[language]}
              automatic={automatic}
              options={options}
              note={note}
              value={value}
              onChange={choose}
            />
          ) : (
            <div key={language}>
              <div className={styles['legend']}>{TITLES[language]}</div>
              <Hint>{note}</Hint>
            </div>
          ),
        )}
      </div>
      {python?.withoutKernel && (
        <KernelOffers pythons={python.withoutKernel} onAdded={python.choose} />
      )}
      <Group gap="sm">
        <Button
          size="compact-sm"
          variant="subtle"
          leftSection={<IconRefresh size={16} aria-hidden />}
          loading={rescan.isPending}
          onClick={() => rescan.mutate()}
        >
          Search for versions again
        </Button>
        <Hint role="status">{rescan.isSuccess && 'Search finished.'}</Hint>
      </Group>
      {problem !== null && (
        <Text size="sm" c="var(--mantine-color-error)" role="alert">
          The versions could not be loaded. {problem.message} Atelier chooses them automatically.
        </Text>
      )}
    </Stack>
  )
}
