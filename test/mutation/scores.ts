import { dirname } from 'node:path'

/** The share of the mutants that the quick tests must notice, in each folder. */
export const MIN_PERCENT = 90

/** One defect that Stryker has planted. */
export interface Mutant {
  readonly fileName: string
  readonly status: string
}

/** How many mutants of a folder were tried, and how many of them the tests noticed. */
export interface Score {
  readonly folder: string
  readonly noticed: number
  readonly tried: number
}

/** Returns whether the tests passed with this mutant. A test process that crashes or hangs has noticed it. */
export function hasSurvived({ status }: Mutant): boolean {
  return status === 'Survived' || status === 'NoCoverage'
}

/** Returns the score of each folder, in alphabetical order. */
export function scoresOf(mutants: readonly Mutant[]): readonly Score[] {
  const folders = new Set(mutants.map(({ fileName }) => dirname(fileName)))
  return [...folders].toSorted().map((folder) => {
    const inside = mutants.filter(({ fileName }) => dirname(fileName) === folder)
    const noticed = inside.filter((mutant) => !hasSurvived(mutant))
    return { folder, noticed: noticed.length, tried: inside.length }
  })
}

/** Returns whether a folder reaches `MIN_PERCENT`. */
export function isEnough({ noticed, tried }: Score): boolean {
  return 100 * noticed >= MIN_PERCENT * tried
}
