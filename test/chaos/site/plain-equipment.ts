import { join } from 'node:path'
import { programText, withValues } from '../../../src/system/program-text.ts'
import { changeIde } from '../../fixtures/sessions/misbehaving-ide.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { USERS } from '../plan.ts'
import { makeHomes } from './homes.ts'
import { ADMINISTRATOR, type Equipment } from './site.ts'
import type { Witness } from './witness.ts'

/** The policy stops the sessions of one user at this age, in ms. */
export const MAXIMUM_AGES = { cyd: 40_000 } as const
/** Short enough that a fault can outlast it. */
const LEASE_SECONDS = 10

/** Creates homes that can stall, and a minimal IDE that reports to the witness. */
export async function plainEquipment(root: string, witness: Witness): Promise<Equipment> {
  const ides = await placePlainIde(root)
  const values = {
    GIVEN_WITNESS: witness.file,
    GIVEN_NODE: process.execPath,
    GIVEN_IDE: join(ides, 'ide.mjs'),
  }
  await changeIde(ides, withValues(programText(new URL('ide.sh', import.meta.url)), values))
  const limits = Object.entries(MAXIMUM_AGES).map(([user, ms]) => [
    user,
    { maximum_age_seconds: ms / 1000 },
  ])
  return {
    homes: await makeHomes(root, [...USERS, ADMINISTRATOR]),
    settings: {
      cluster: { lease_seconds: LEASE_SECONDS },
      ides: { directory: ides },
      limits: Object.fromEntries(limits),
    },
  }
}
