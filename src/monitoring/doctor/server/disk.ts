import { tmpdir } from 'node:os'
import { dataPaths } from '../../../config.ts'
import { failed, ok, warning, type Check } from '../check.ts'
import { runOwnScript } from '../users/run-script.ts'

const MIB = 2 ** 20
const MIN_BYTES = 200 * MIB
const SCARCE = 2048 * MIB
/** Measures the nearest folder that exists. It is a script, because job output may be on a lost file server. */
const MEASURE = `until [ -e "$1" ]; do set -- "$(dirname -- "$1")"; done; stat -f -c '%a %S %c %d\n%n' -- "$1"`

interface Room {
  readonly path: string
  /** The bytes and files that an account without root can still write. */
  readonly bytes: number
  readonly files: number
}

/** Checks the free space where Atelier writes: the data directory, job output, and the folder for temporary files. */
export const disk: Check = {
  name: 'disk',
  area: 'server',
  looksAt: 'free disk space',
  async run({ config }) {
    const paths = new Set([config.data.directory, dataPaths(config).jobOutput, tmpdir()])
    const found = await Promise.all([...paths].map(roomAt))
    const silent = found.find((each) => typeof each === 'string')
    if (silent !== undefined) {
      return failed(
        `${silent} does not respond.`,
        `Check its disk or file server: findmnt --target ${silent}`,
      )
    }
    const rooms = found.filter((each) => typeof each !== 'string')
    const least = rooms.reduce((a, b) => (a.bytes < b.bytes ? a : b))
    const full = rooms.find(({ files }) => files === 0)
    if (full !== undefined) {
      return failed(
        `The disk of ${full.path} has no free inodes, so no program can create files there.`,
        `Delete files there. To find them, run: du --inodes -xS ${full.path} | sort -n | tail`,
      )
    }
    const says = `${Math.round(least.bytes / MIB)} MiB free at ${least.path}`
    const mend = `Free some space, or move data.directory to a larger disk. To find large folders, run: du -xhd2 ${least.path} | sort -h | tail`
    if (least.bytes < MIN_BYTES) return failed(`Only ${says}, so sessions cannot start.`, mend)
    if (least.bytes < SCARCE) return warning(`Only ${says}.`, mend)
    return ok(`${says}.`)
  },
}

/** Returns the path itself if it does not respond. */
async function roomAt(path: string): Promise<Room | string> {
  const printed = await runOwnScript(MEASURE, [path]).catch(() => undefined)
  if (printed === undefined) return path
  const [numbers = '', there = path] = printed.split('\n')
  const [blocks = 0, blockBytes = 0, files = 0, freeFiles = 0] = numbers.split(' ').map(Number)
  // Some file systems do not count files.
  return { path: there, bytes: blocks * blockBytes, files: files === 0 ? 1 : freeFiles }
}
