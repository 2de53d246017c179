import { readFileSync, readlinkSync } from 'node:fs'
import { tryOr } from '../fallbacks.ts'

/** Identifies the current boot of this server or container; undefined if /proc hides it. */
export function serverBoot(): string | undefined {
  return tryOr(() => {
    const kernel = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    // Containers share the boot id of their host.
    return `${kernel} ${readlinkSync('/proc/self/ns/pid')}`
  }, undefined)
}
