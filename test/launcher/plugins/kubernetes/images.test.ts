import t from 'tap'
import { clusterResponse } from '../../../../src/launcher/plugins/kubernetes/cluster-features.ts'
import { strictly } from '../../../fixtures/strictly.ts'
import { depsOf } from './fixtures/pod-templates.ts'

const SETTINGS = `
images.python = { title = "Python 3", ides = ["jupyterlab", "vscode"] }
images.r = { ides = ["rstudio", "vscode"] }
[pods."*"]
images = ["python", "r"]
default_cpus = 2`

const imageOf = (ide: string | null, image = '') =>
  depsOf(SETTINGS, { tags: ide === null ? [] : [`ide:${ide}`], container: { image } }).choices.image

t.test('a session gets the first image that has its IDE, and a job the first one', async (t) => {
  t.strictSame([imageOf('rstudio'), imageOf('vscode'), imageOf(null)], ['r', 'python', 'python'])
  t.strictSame([imageOf('vscode', 'r'), imageOf(null, 'r')], ['r', 'r'])
})

t.test('an image without the IDE is refused with the images that have it', async (t) => {
  t.throws(() => imageOf('rstudio', 'python'), {
    message: 'The image python does not have the IDE rstudio. Choose one of these: r.',
  })
  t.throws(() => imageOf('jupyter-notebook'), { message: /None of your images has it\.$/ })
})

t.test('the cluster offers the titles and IDEs of images, and its defaults', async (t) => {
  const { settings, config } = depsOf(SETTINGS)
  t.match(
    clusterResponse(settings, config),
    strictly({
      offers: {
        imageDetails: [
          { name: 'python', title: 'Python 3' },
          { name: 'r', ides: ['rstudio', 'vscode'] },
        ],
        queues: [{ defaults: { cpus: 2 } }],
      },
    }),
  )
})
