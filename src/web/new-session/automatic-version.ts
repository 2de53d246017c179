import type { Language, VersionView } from '../../environments/language-version.ts'

/** Where a session or job runs. */
export interface VersionScope {
  /** Empty for the home directory. */
  readonly folder: string
  /** True for a container image, or for another Launcher cluster than the one whose versions are listed. */
  readonly isElsewhere?: boolean
  /** One of the site's images, whose Python and R always run. */
  readonly image?: string | undefined
  readonly isRstudio?: boolean
}

/** Returns the label of the option that chooses no version. It names the version that runs then, if that is known. */
export function automaticLabel(
  language: Language,
  versions: readonly VersionView[],
  { folder, isElsewhere, isRstudio }: VersionScope,
): string {
  const title = language === 'r' ? 'R' : 'Python'
  if (isElsewhere) return `The ${title} of the cluster or image`
  if (!versions.some(({ automaticIn }) => automaticIn !== undefined)) return 'Automatic'
  const version = versionIn(foldersAbove(folder), language, versions)
  if (isRstudio && (version === undefined || version.rstudioProblem !== undefined)) {
    return 'The R that RStudio was installed with'
  }
  return version === undefined ? `No ${title} in PATH` : `${version.label}, automatic`
}

/** Returns whether a project decides about the R of this folder. */
export function hasProjectR(folder: string, versions: readonly VersionView[]): boolean {
  return versionIn(foldersAbove(folder).slice(0, -1), 'r', versions) !== undefined
}

function versionIn(
  folders: readonly string[],
  language: Language,
  versions: readonly VersionView[],
): VersionView | undefined {
  return folders
    .map((each) =>
      versions.find((one) => one.language === language && one.automaticIn?.includes(each)),
    )
    .find((one) => one !== undefined)
}

/** Returns a folder and those above it, the nearest first. */
function foldersAbove(folder: string): readonly string[] {
  if (folder.trim() === '') return ['~', '/']
  const names = folder.trim().split('/').filter(Boolean)
  return [...names.map((_, at) => `/${names.slice(0, names.length - at).join('/')}`), '/']
}
