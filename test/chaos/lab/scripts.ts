import { readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Lab } from './lab.ts'
import type { Person } from './person.ts'

/** The scripts that each home and each team has. Their texts are in programs/. */
export const SCRIPTS = ['job.sh', 'job.py', 'job.R', 'job.ipynb', 'job.Rmd'] as const

export async function writeScripts(lab: Lab, person: Person, place: string): Promise<void> {
  for (const name of SCRIPTS) await saveScript(lab, person, join(place, name))
}

/** Saves a new version of a script in one step, as careful editors do. */
export async function saveScript(
  { tools, recorder, newName }: Lab,
  person: Person,
  script: string,
): Promise<void> {
  const value = newName('version-')
  const text = await readFile(join(tools, basename(script)), 'utf8')
  const began = recorder.now()
  await person.shell(
    `cat >${script}.${value}; mv -f ${script}.${value} ${script}`,
    text.replace('VERSION', value),
  )
  recorder.add('value', { key: script, value, began, isCertain: true })
}
