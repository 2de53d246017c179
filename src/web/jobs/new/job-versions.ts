import type { Language, VersionView } from '../../../environments/language-version.ts'
import type { JobKind } from '../../../jobs/workbench-job.ts'
import {
  kernelOffers,
  type VersionOffer,
  versionOption,
} from '../../new-session/offered-versions.ts'

const NOTHING: VersionOffer = { options: [], note: null }

/** Returns the versions of a language that a job of this kind can use; empty if the kind does not use the language. */
export function jobVersions(
  kind: JobKind | null,
  language: Language,
  versions: readonly VersionView[],
): VersionOffer {
  const offer = usableVersions(kind, language, versions)
  if (kind !== 'notebook' || language !== 'python') return offer
  return { ...offer, ...kernelOffers(versions.filter((version) => version.language === language)) }
}

function usableVersions(
  kind: JobKind | null,
  language: Language,
  versions: readonly VersionView[],
): VersionOffer {
  const isMeant =
    kind === 'notebook' ||
    kind === 'shell' ||
    kind === 'report' ||
    kind === (language === 'r' ? 'r' : 'python')
  if (!isMeant) return NOTHING
  const found = versions
    .filter((version) => version.language === language)
    // A notebook needs a Python with a kernel.
    .filter(({ kernel }) => language === 'r' || kind !== 'notebook' || kernel)
  const [only] = found
  if (only === undefined || (found.length === 1 && !only.outsidePath && kind !== 'notebook')) {
    return only === undefined || kind === 'shell'
      ? NOTHING
      : { options: [], note: `${only.label} is the only version.` }
  }
  return { options: found.map(versionOption), note: null }
}
