import type { DiskUse, FolderUse } from './disk-use.ts'

/** From which percent of a quota users are warned. Each step brings a closed warning back. */
const STEPS = [100, 97, 90]
/** A file system is nearly full if less than this is free, and less than a tenth of it. */
const SCARCE_BYTES = 5 * 2 ** 30
/** The same for administrators and teachers, who need time to act. */
const EARLY_BYTES = 50 * 2 ** 30

interface Warning {
  readonly step: number
  readonly text: string
}

/** Returns the warning for a folder in which saving fails or may soon fail, else null. `place` names any folder but the home. */
export function diskWarning(use: FolderUse, place?: string): Warning | null {
  return quotaWarning(use, place) ?? spaceWarning(use.fileSystem, place ?? 'your home directory')
}

/** Returns the warnings for the user's team folders. Teams that share a disk or a quota share a warning. */
export function teamWarnings({ teams = [] }: DiskUse): (Warning & { teams: string[] })[] {
  const causes = new Map<string, { use: FolderUse; names: string[] }>()
  for (const use of teams) {
    const cause = JSON.stringify([use.fileSystem.name, quotaWarning(use)])
    causes.set(cause, { use, names: [...(causes.get(cause)?.names ?? []), use.name] })
  }
  return [...causes.values()].flatMap(({ use, names }) => {
    const others = names.length > 1 ? ` and ${names.length - 1} more` : ''
    const warning = diskWarning(use, `the team folder ${names[0]}${others}`)
    return warning ? [{ ...warning, teams: names }] : []
  })
}

/** Returns the warning for a disk with little free space, else null. */
export function spaceWarning(
  { used, free }: { used: number; free: number },
  place: string,
): Warning | null {
  if (free >= Math.min((used + free) / 10, SCARCE_BYTES)) return null
  const isFull = free < 2 ** 20
  const text = `The disk of ${place} is ${isFull ? 'full' : 'nearly full'}. Without free space, saving fails.`
  return { step: isFull ? 1 : 0, text }
}

/** Returns the warning for administrators if the disk of the homes in `directory` has little free space, else null. */
export function homesWarning(
  { used, free }: { used: number; free: number },
  directory: string,
): Warning | null {
  if (free >= Math.min((used + free) / 10, EARLY_BYTES)) return null
  const step = free < 2 ** 22 ? 100 : free < (used + free) * 0.03 ? 97 : 90
  const state =
    step === 100 ? 'is full' : `has ${Math.floor(free / 2 ** 20).toLocaleString('en')} MiB left`
  return {
    step,
    text: `The disk of ${directory} ${state}. On a full disk, no user can save or start a session.`,
  }
}

function quotaWarning({ bytes, files }: FolderUse, place?: string): Warning | null {
  const percentOf = (each: typeof bytes) => (each?.limit ? (100 * each.used) / each.limit : 0)
  const percent = Math.max(percentOf(bytes), percentOf(files))
  const step = STEPS.find((each) => percent >= each)
  if (step === undefined) return null
  const what = percent === percentOf(bytes) ? 'disk quota' : 'quota for the number of files'
  const used = `${Math.floor(percent)} %`
  const state = place
    ? `In ${place}, ${used} of the ${what} is used.`
    : `You use ${used} of your ${what}.`
  const result = step === 100 ? 'Saving can fail at any time.' : 'At the limit, saving fails.'
  return { step, text: `${state} ${result}` }
}
