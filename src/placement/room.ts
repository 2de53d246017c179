import { shareMemory } from '../system/linux/memory-shares.ts'

const MIB = 1024 * 1024
/** Idle work uses a little of a processor, which must not keep a job from a whole one. */
const SPARE_CPUS = 0.5

/** An amount of processors and memory. */
export interface Room {
  readonly cpus: number
  readonly memoryBytes: number
}

export const NO_ROOM: Room = { cpus: 0, memoryBytes: 0 }

export function addRoom(a: Room, b: Room): Room {
  return { cpus: a.cpus + b.cpus, memoryBytes: a.memoryBytes + b.memoryBytes }
}

export function subtractRoom(a: Room, b: Room): Room {
  return { cpus: a.cpus - b.cpus, memoryBytes: a.memoryBytes - b.memoryBytes }
}

export function sumRooms(rooms: readonly Room[]): Room {
  return rooms.reduce(addRoom, NO_ROOM)
}

/** Returns the smaller amount of processors, and the smaller one of memory. */
export function minRoom(a: Room, b: Room): Room {
  return { cpus: Math.min(a.cpus, b.cpus), memoryBytes: Math.min(a.memoryBytes, b.memoryBytes) }
}

export function maxRoom(a: Room, b: Room): Room {
  return { cpus: Math.max(a.cpus, b.cpus), memoryBytes: Math.max(a.memoryBytes, b.memoryBytes) }
}

export function fitsInto(request: Room, room: Room): boolean {
  return request.cpus <= room.cpus && request.memoryBytes <= room.memoryBytes
}

/** Returns the most that one job can request on a server. Sessions keep `reservePercent` of the memory for users' work. */
export function maxRequestOn(server: Room, reservePercent: number): Room {
  const mib = (usersMemory(server) * (1 - reservePercent / 100)) / MIB
  return { cpus: server.cpus, memoryBytes: Math.floor(mib) * MIB }
}

/** Returns what all jobs together may have beside sessions that use `sessions`. Half of the reserve stays free for their growth. */
export function roomForJobs(server: Room, reservePercent: number, sessions: Room): Room {
  const beside = usersMemory(server) * (1 - reservePercent / 200) - sessions.memoryBytes
  return {
    cpus: server.cpus + SPARE_CPUS - sessions.cpus,
    memoryBytes: Math.min(beside, maxRequestOn(server, reservePercent).memoryBytes),
  }
}

function usersMemory({ memoryBytes }: Room): number {
  return shareMemory(memoryBytes / MIB).allMib * MIB
}
