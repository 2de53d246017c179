import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { errorMessage } from '../../../../errors.ts'
import { attachDeviceFilter } from '../../../../system/linux/device-filter.ts'
import { cgroupsIn, pidsIn, readOr, removeCgroup } from '../cgroup-files.ts'
import { MOUNTS, OWN_CGROUPS, ownTrackingCgroup, unitCgroupPaths } from '../cgroup-paths.ts'
import { cgroupOfScratch } from '../tracking-cgroups.ts'

/**
 * The numbers of /dev/nvidiaN. All CUDA programs need the two minors above them. The whole range is denied, because the
 * driver may create a device file later, and nvidia-smi may fail.
 */
const NVIDIA = { major: 195, last: 253 }
/** A rule that version 1 cannot narrow: it accepts the denial of a single device, without any effect. */
const BROAD_RULE = /^c (195|\*):\* [rw].*/m

/** The cgroups in which the kernel denies GPUs to jobs. In version 2, a job has only one cgroup for all purposes. */
export class DeviceCgroups {
  readonly #version: 1 | 2
  readonly #parent: string | undefined

  /** `unitFile` is a copy of OWN_CGROUPS from the unit for jobs. */
  constructor({ scratchPath, unitFile }: { scratchPath: string; unitFile: string | undefined }) {
    const [line = ''] = /^\d+:devices:.*$/m.exec(readOr(unitFile ?? OWN_CGROUPS, '')) ?? []
    const [controller] = unitCgroupPaths(line, '', readOr(MOUNTS, ''))
    const tracking = ownTrackingCgroup(unitFile)
    const place = controller ?? (tracking?.kills === 'unified' ? tracking.folder : undefined)
    this.#version = controller === undefined ? 2 : 1
    this.#parent = place && join(place, cgroupOfScratch(scratchPath))
  }

  /** Denies all GPUs except these minor numbers, and returns the folder that the job must enter. Throws an Error. */
  confine(id: string, allowed: readonly number[]): string {
    if (this.#parent === undefined) throw new Error('no cgroup of this system controls devices')
    const folder = join(this.#parent, id)
    mkdirSync(folder, { recursive: true })
    if (this.#version === 2) attachDeviceFilter(folder, { ...NVIDIA, allowed })
    else denyByFile(folder, allowed)
    return folder
  }

  /** Tries to deny GPUs in an empty cgroup, and returns why that fails; null if it works. */
  problem(): string | null {
    try {
      this.confine('trial', [])
      return null
    } catch (error) {
      return errorMessage(error)
    } finally {
      if (this.#parent !== undefined) removeCgroup(join(this.#parent, 'trial'))
    }
  }

  /** Returns whether a job's cgroup still has processes. */
  isInUse(id: string): boolean {
    return this.#parent !== undefined && pidsIn(join(this.#parent, id)).length > 0
  }

  /** Removes the empty cgroups of all jobs except these. */
  removeOthers(ids: ReadonlySet<string>): void {
    const parent = this.#parent
    if (parent === undefined) return
    for (const id of cgroupsIn(parent)) if (!ids.has(id)) removeCgroup(join(parent, id))
  }
}

function denyByFile(folder: string, allowed: readonly number[]): void {
  for (let minor = 0; minor <= NVIDIA.last; minor++) {
    if (allowed.includes(minor)) continue
    writeFileSync(join(folder, 'devices.deny'), `c ${NVIDIA.major}:${minor} rwm`, { flag: 'r+' })
  }
  const [rule] = BROAD_RULE.exec(readFileSync(join(folder, 'devices.list'), 'utf8')) ?? []
  if (rule !== undefined) throw new Error(`a cgroup above ${folder} has the rule "${rule}"`)
}
