import t from 'tap'
import { outputRoom } from '../../../src/jobs/output/output-room.ts'
import { bytesAboveReserve } from '../../../src/system/files/disk-reserve.ts'

const MIB = 2 ** 20
const FACTS = { size: 10, needed: 11, jobLimit: 100, userLimit: 400, others: 0, aboveReserve: 999 }

for (const [what, changes, mib, cause] of [
  ['gets a step at a time', {}, 15, /output_limit_mib/],
  ['ends at its own limit', { jobLimit: 12 }, 12, /reached 12 MiB \(jobs.output_limit_mib/],
  ['shares the total of its user', { others: 387 }, 13, /400 MiB together/],
  ['leaves the reserve free', { aboveReserve: 2 }, 12, /nearly full/],
  ['keeps a beginning above the total', { others: 500 }, 1 / 16, /together/],
  ['keeps a beginning within the reserve', { aboveReserve: -50 }, 1 / 16, /nearly full/],
] as const) {
  const facts = Object.entries({ ...FACTS, ...changes }).map(([key, value]) => [key, value * MIB])
  t.match(outputRoom(Object.fromEntries(facts)), { bytes: mib * MIB, cause }, `an output ${what}`)
}

t.test('the reserve is a tenth of the disk, and at most 5 GiB', async (t) => {
  t.equal(bytesAboveReserve({ bsize: MIB, blocks: 1000, bavail: 150 }), 50 * MIB)
  t.equal(bytesAboveReserve({ bsize: MIB, blocks: 1e6, bavail: 5000 }), -120 * MIB)
})
