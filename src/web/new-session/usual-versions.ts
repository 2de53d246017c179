import type { Language, VersionView } from '../../environments/language-version.ts'
import type { IdeName } from '../../config/ide-names.ts'
import { offeredVersions, usesLanguage } from './offered-versions.ts'

/**
 * Returns the versions for a session that starts without the dialog: for each language the `first` id if the IDE can use it,
 * else null for the default of the account. While the versions are loading, the server checks the `first` id.
 */
export function usualVersions(
  ide: IdeName,
  versions: { readonly data: readonly VersionView[] | undefined; readonly isPending: boolean },
  first: (language: Language) => string,
): Readonly<Record<Language, string | null>> {
  const usual = (language: Language): string | null => {
    if (versions.isPending) return (usesLanguage(ide, language) && first(language)) || null
    const { options } = offeredVersions(ide, language, versions.data ?? [])
    return options.find(({ value }) => value === first(language))?.value ?? null
  }
  return { python: usual('python'), r: usual('r') }
}
