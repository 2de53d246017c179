import type { Config } from '../../config.ts'
import { bytesAboveReserve } from '../../system/files/disk-reserve.ts'
import type { JobRetention } from '../job-retention.ts'
import type { RoomRequest } from './job-outputs.ts'
import { MIN_ROOM, type OutputRoom, outputRoom } from './output-room.ts'
import { onStorage } from './storage.ts'

const MIB = 2 ** 20
/** The default total of a user, in outputs of the largest size. */
const OUTPUTS_OF_A_USER = 4

interface RoomMeterDeps {
  readonly directory: string
  readonly config: Pick<Config, 'jobs'>
  readonly retention: Pick<JobRetention, 'storedBytes'>
}

/** Measures the disk and the user's stored outputs, and returns the room of an output. Throws the errors of node:fs. */
export async function measureRoom(
  { directory, config, retention }: RoomMeterDeps,
  { user, size, needed, growing }: RoomRequest,
): Promise<OutputRoom> {
  // Most outputs are short, and need no measurement.
  if (needed <= MIN_ROOM) return { bytes: MIN_ROOM, cause: '' }
  const { output_limit_mib: ofJob, user_output_limit_mib: ofUser } = config.jobs
  // Output is stored during an outage of the database too.
  const ended = await retention.storedBytes(user, [...growing.keys()]).catch(() => 0)
  return outputRoom({
    size,
    needed,
    jobLimit: ofJob * MIB,
    userLimit: (ofUser ?? OUTPUTS_OF_A_USER * ofJob) * MIB,
    others: [...growing.values()].reduce((sum, bytes) => sum + bytes, ended - size),
    aboveReserve: bytesAboveReserve(await onStorage((fs) => fs.statfs(directory))),
  })
}
