import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

/** Atelier's processes on each server, by their commands. */
export const SERVICES = ['node', 'launcher', 'plugin'] as const

/** One of `SERVICES`. */
export type Service = (typeof SERVICES)[number]

/** What probe.ts reports about its process. */
export interface ProcessReading {
  /** Since the start, with the programs that it has run. */
  readonly cpuMs: number
  /** How long the event loop has worked since the start. */
  readonly busyMs: number
  /** The part of `busyMs` in which the process has started getent and id. */
  readonly lookupMs: number
  readonly residentBytes: number
  /** JavaScript objects and buffers. After a garbage collection, compiled code is left out. */
  readonly heapBytes: number
  readonly descriptors: number
  /** The 99th percentile of the event loop's delay since the previous reading. */
  readonly delayMs: number
}

/** Returns the abstract socket of a probe, which exists only in the benchmark's network namespace. */
export function probeAddress(server: string, service: string): string {
  return `\0probe-${server}-${service}`
}

/** Asks the probe of a process. With `collect`, the process collects its garbage first. */
export async function readProcess(
  server: string,
  service: Service,
  how: 'collect' | 'look',
): Promise<ProcessReading> {
  const socket = connect(probeAddress(server, service))
  socket.write(how)
  return JSON.parse(await text(socket)) as ProcessReading
}
