import { type Language, type VersionView } from '../../environments/language-version.ts'
import type { IdeName } from '../../config/ide-names.ts'

export interface VersionOption {
  readonly value: string
  readonly label: string
}

/** The versions of a language, and a note if there is no choice or some are left out. Both are empty if the IDE does not use the language. */
export interface VersionOffer {
  readonly options: readonly VersionOption[]
  readonly note: string | null
  /** The Pythons that would be options if they had ipykernel, and in which pip can install it. */
  readonly withoutKernel?: readonly VersionOption[]
}

const NOTHING: VersionOffer = { options: [], note: null }

/** True unless the IDE ignores the language, as RStudio does Python. */
export function usesLanguage(ide: IdeName, language: Language): boolean {
  return ide !== 'rstudio' || language !== 'python'
}

/** Returns the versions of a language that a session of an IDE can use. Jupyter needs a Python with a kernel. */
export function offeredVersions(
  ide: IdeName | null,
  language: Language,
  versions: readonly VersionView[],
): VersionOffer {
  if (ide === null || !usesLanguage(ide, language)) return NOTHING
  const found = versions.filter((version) => version.language === language)
  const isForKernel = language === 'python' && (ide === 'jupyterlab' || ide === 'jupyter-notebook')
  if (isForKernel) return { ...jupyterPythons(found), ...kernelOffers(found) }
  if (ide === 'rstudio') return rstudioRs(found)
  const [only] = found
  if (only === undefined) {
    return language === 'python'
      ? { options: [], note: 'No Python was found on the server.' }
      : NOTHING
  }
  return found.length === 1 && !only.outsidePath
    ? { options: [], note: `${only.label} is the only version.` }
    : { options: found.map(versionOption), note: null }
}

/** Offers even the only R that works if it is outside the PATH, because RStudio Server would not find it. */
function rstudioRs(found: readonly VersionView[]): VersionOffer {
  if (found.length === 0) return { options: [], note: 'No R was found.' }
  const usable = found.filter(({ rstudioProblem }) => rstudioProblem === undefined)
  const notes = whyMissing(found)
  const [only] = usable
  if (only !== undefined && usable.length === 1 && !only.outsidePath) {
    const use =
      notes.length === 0 ? `${only.label} is the only version.` : `RStudio uses ${only.label}.`
    return { options: [], note: [use, ...notes].join(' ') }
  }
  return { options: usable.map(versionOption), note: notes.length === 0 ? null : notes.join(' ') }
}

const list = new Intl.ListFormat('en')

/** Returns a sentence for each reason why RStudio cannot run some of these Rs. */
function whyMissing(found: readonly VersionView[]): readonly string[] {
  const problems = new Set(found.flatMap(({ rstudioProblem }) => rstudioProblem ?? []))
  return [...problems].map((problem) => {
    const labels = found.filter((r) => r.rstudioProblem === problem).map(({ label }) => label)
    return `${list.format(labels)} ${labels.length === 1 ? 'is' : 'are'} not offered, because ${problem}.`
  })
}

function jupyterPythons(found: readonly VersionView[]): VersionOffer {
  const options = found.filter(({ kernel }) => kernel).map(versionOption)
  if (options.length > 0) return { options, note: null }
  if (found.length === 0) {
    return { options, note: 'Your own environment. No other Python was found on the server.' }
  }
  return {
    options,
    note: found.every(({ managed }) => managed)
      ? "Your own environment, which also contains the server's packages."
      : 'Your own environment. Other Pythons need ipykernel.',
  }
}

/** Returns the part of an offer that names the Pythons to which users can add ipykernel. */
export function kernelOffers(found: readonly VersionView[]): Pick<VersionOffer, 'withoutKernel'> {
  const lacking = found.filter(({ kernel, managed }) => !kernel && !managed)
  return lacking.length === 0 ? {} : { withoutKernel: lacking.map(versionOption) }
}

/** Returns the option for a version. It says so if users cannot install packages there. */
export function versionOption({ id, label, managed }: VersionView): VersionOption {
  return { value: id, label: managed ? `${label}, without pip install` : label }
}

/** Returns the id of the environment that a folder remembers, or an empty text. */
export function environmentOf(folder: string, versions: readonly VersionView[]): string {
  return versions.find(({ folders }) => folders?.includes(folder))?.id ?? ''
}
