import t from 'tap'
import { loadConfig } from '../../../src/config/load.ts'
import { imageStore } from '../../../src/database/stores/images/image-store.ts'
import type { DoctorContext } from '../../../src/monitoring/doctor/doctor-context.ts'
import { profileImages } from '../../../src/monitoring/doctor/sessions/profile-images.ts'
import { database as newDatabase, migrated } from '../../fixtures/database.ts'
import { examined } from './doctor.ts'

t.test('the doctor names the paths of images.binds that are missing', async (t) => {
  const find = async (...binds: string[]) =>
    (await examined(['image-binds'], { 'images.binds': binds })).of('image-binds')
  t.match(await find('/usr'), /^ok:/)
  t.match(
    await find('/usr', '/nonexistent', '/bin/sh/x'),
    /^failed: .* lacks \/nonexistent, \/bin\/sh\/x\./,
  )
})

t.test('the doctor names a profile whose image its cluster lacks', async (t) => {
  const database = await migrated(t, await newDatabase(t))
  const version = { name: 'tools', source: 'docker://tools', digest: `sha256:${'a'.repeat(64)}` }
  await imageStore(database).put(version, { isNew: true })
  const launcher = { clusterInfo: async () => ({ images: ['r.sif'] }) }
  const find = (...settings: string[]) => {
    const clusters = ['launcher.clusters.Local.type=local', 'launcher.clusters.Slurm.type=slurm']
    const config = loadConfig({ settings: [...clusters, ...settings], dataDirectory: '/nowhere' })
    const context = { config, launcher, database: async () => database }
    return profileImages.run(context as unknown as DoctorContext)
  }
  t.match(await find('profiles.a.image=tools', 'profiles.b.image=r.sif'), { result: 'ok' })
  t.match(await find('profiles.a.image=tool'), { result: 'failed', says: 'tool of the profile a' })
  for (const [image, cluster] of [
    ['tools', 'Slurm'],
    ['r.sif', 'Local'],
  ]) {
    const finding = await find(`profiles.a.image=${image}`, `profiles.a.cluster=${cluster}`)
    t.equal(finding.result, 'failed', `${image} in ${cluster}`)
  }
})
