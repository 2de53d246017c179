// Some changes to the IDEs protect users, and would fail silently if the internals of an IDE differed. So the trial of a
// build and the doctor check their effect.
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { TrialSession } from './install/trial.ts'

/** Whether each protection applies, by its name in docs/administrators/ides.md. */
export type Protections = Readonly<Record<string, boolean>>

/** Gets a path below a session. Returns the body, or undefined if the request is not successful. */
export type Reader = (path: string) => Promise<string | undefined>

/** Returns a sentence about the protections that do not apply, if there are any. */
export function describeMissing(protections: Protections): string | undefined {
  const names = Object.keys(protections).filter((name) => !protections[name])
  if (names.length === 0) return undefined
  return `These protections for users do not work in this version: ${names.join(', ')}.`
}

/** Throws unless all protections apply. */
export function requireProtections(protections: Protections): void {
  const missing = describeMissing(protections)
  if (missing !== undefined) throw new Error(missing)
}

export function readerOf(session: TrialSession): Reader {
  return (path) => session.ask(path).catch(() => undefined)
}

/** Creates a team folder beside the home of a trial, which removes it at its end. */
export async function makeSharedFolder({ home }: TrialSession): Promise<string> {
  const folder = join(home, '../teams/trial')
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, '../.atelier-teams'), '')
  return folder
}
