import t from 'tap'
import { startSite } from '../slurm-site/slurm-site.ts'
import { BUILT, FAMILIES } from './families.ts'
import { spendFirstDay, startUser } from './first-day.ts'
import { linkIdes } from './linked-ides.ts'

const site = await startSite(t)
const slurm = site.table('Slurm', 'modules=apptainer', `image-directory=${BUILT}/apptainer`)
const { bench } = await startUser(t, {
  ides: { directory: linkIdes(t) },
  launcher: { clusters: { slurm } },
})
// What a login chooses for the compute node must not reach into the image.
bench.write(
  '.bash_profile',
  'export R_HOME=/nonexistent R_LIBS=$HOME/of-node PYTHONHOME=/nonexistent',
)

for (const family of FAMILIES) {
  const choice = { cluster: 'slurm', options: { image: family.name } }
  await t.test(`a first day in ${family.name} with Apptainer, and linked IDEs`, (t) =>
    spendFirstDay(t, family, { bench, choice, lendsJupyter: true }),
  )
}
