import { isUnedited } from './decide-write.ts'
import { PATHS } from './paths.ts'
import { hasNoConfig } from './refusals.ts'
import { findReaders } from './site.ts'
import { type PlanInput, write, type WriteAction } from './step.ts'

/** Returns the action that gives atelier.toml a text which includes the administrator's lines. */
export function writeConfig(input: PlanInput, text: string): WriteAction {
  const { origin, server } = input
  const isNew = hasNoConfig(input)
  const readers = origin.site?.config.readers ?? (isNew ? 'all' : findReaders(server, PATHS.config))
  return {
    ...write(PATHS.config, text, readers),
    existing: 'replace',
    isEdited: !isNew && !isUnedited(input, PATHS.config),
  }
}
