const MIB = 2 ** 20

/** How much of its beginning each output keeps, whatever the user's total and the disk allow, in bytes. */
export const MIN_ROOM = 65_536
/** How much is granted at a time, so that outputs that grow side by side notice each other, in bytes. */
const STEP = 4 * MIB

/** The size up to which an output may be stored for now. */
export interface OutputRoom {
  readonly bytes: number
  /** The closest limit, as the beginning of a sentence for the job's owner. */
  readonly cause: string
}

/** All in bytes. */
export interface RoomFacts {
  /** The stored size of this output. */
  readonly size: number
  /** The size that it would have with its next piece. */
  readonly needed: number
  readonly jobLimit: number
  readonly userLimit: number
  /** The size of the user's other outputs. */
  readonly others: number
  readonly aboveReserve: number
}

/** Decides how large an output may become. */
export function outputRoom(facts: RoomFacts): OutputRoom {
  const { size, needed, jobLimit, userLimit, others, aboveReserve } = facts
  const mib = (bytes: number) => `${Math.round(bytes / MIB)} MiB`
  const closest = [
    {
      bytes: jobLimit,
      cause: `This output has reached ${mib(jobLimit)} (jobs.output_limit_mib)`,
    },
    {
      bytes: Math.max(MIN_ROOM, userLimit - others),
      cause: `The stored outputs of your jobs have reached ${mib(userLimit)} together (jobs.user_output_limit_mib)`,
    },
    {
      bytes: Math.max(MIN_ROOM, size + aboveReserve),
      cause: 'The disk for the output of jobs is nearly full',
    },
  ].reduce((smallest, room) => (room.bytes < smallest.bytes ? room : smallest))
  return { ...closest, bytes: Math.min(closest.bytes, needed + STEP) }
}
