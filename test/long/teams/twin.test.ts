import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { mountSmallDisk } from '../../api/files/fixtures.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { teamDisk } from '../../teams/team-disk.ts'
import { checkTwinProperty } from '../../teams/twin-property.ts'

t.test('moves and changes of members give what mv and setfacl give', async (t) => {
  const base = await dataDirectory(t)
  chmodSync(base, 0o755)
  for (const name of ['teams', 'other']) mountSmallDisk(t, join(base, name))
  const disk = await teamDisk(t, join(base, 'teams'))
  await t.resolves(checkTwinProperty(disk, join(base, 'other'), 10))
})
