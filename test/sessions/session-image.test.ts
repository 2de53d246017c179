import t from 'tap'
import type { Job } from '../../src/launcher/service/job.ts'
import { findSessionDigest, IMAGE_TAG } from '../../src/sessions/session-image.ts'

const DIGEST = `sha256:${'a'.repeat(64)}`
const options = { image: 'tools' }
const session = { jobId: 'run', cluster: null, options }
const launcherWith = (...tags: string[]) => ({ get: async () => ({ tags }) as unknown as Job })

t.test("work gets a session's digest only in the session's own image and cluster", async (t) => {
  const launcher = launcherWith('epoch:1', `${IMAGE_TAG}tools@${DIGEST}`)
  t.equal(await findSessionDigest(launcher, session, { options }), DIGEST)
  for (const work of [{}, { options: { image: 'other' } }, { options, cluster: 'slurm' }])
    t.equal(await findSessionDigest(launcher, session, work), undefined)
  t.equal(await findSessionDigest(launcherWith('epoch:1'), session, { options }), undefined)
})
