import t from 'tap'
import { clustersOfApp, draftIn } from '../../../src/web/resources/app-resources.ts'
import { NO_CHOICE } from '../../../src/web/resources/resource-draft.ts'
import { clusterChoice } from '../../fixtures/sessions/cluster-choice.ts'

const ALL = ['Local', 'Slurm'].map((name) =>
  clusterChoice(name, { isDefault: name === 'Local', images: ['a'] }),
)

t.test('a choice of a cluster that cannot run the app gives way to one that can', async (t) => {
  const draft = { ...NO_CHOICE, cluster: 'Slurm', queue: 'gpu' }
  const draftFor = (clusters: string[] | null) =>
    draftIn(clustersOfApp({ clusters, hasImage: false }, ALL), draft, [])
  t.strictSame(draftFor(['Local']), { ...NO_CHOICE, cluster: 'Local' })
  t.strictSame([draftFor(['Slurm']), draftFor(null)], [draft, draft])
})

t.test('an app with its own image offers no other', async (t) => {
  t.strictSame(
    clustersOfApp({ clusters: null, hasImage: true }, ALL).flatMap(({ images }) => images),
    [],
  )
})
