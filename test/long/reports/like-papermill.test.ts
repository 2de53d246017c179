import { join } from 'node:path'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { twinProject } from '../../fixtures/jobs/twin-project.ts'

const PAPERMILL = join(TEST_CACHE, 'reports-python/bin/papermill')
const GIVEN = { alpha: '5e-8', n: '12', draft: 'False', title: `Zoë's "$HOME" \\n=` }

/** Returns the tags and the printed text of each cell. */
function resultOf(notebook: string) {
  const { cells } = JSON.parse(notebook) as {
    cells: { metadata: { tags: string[] }; outputs: { text: string[] }[] }[]
  }
  return cells.map(({ metadata, outputs }) => [
    metadata.tags,
    outputs.flatMap(({ text }) => text).join(''),
  ])
}

t.test(
  'a notebook job computes what papermill does, also from the result of an earlier run',
  async (t) => {
    const defaults = 'alpha = 0.5\nn = 1\ndraft = True\ntitle = "none"\ntwice = 2 * n'
    const project = twinProject(t, {
      'a.ipynb': parameterNotebook(defaults, 'print([alpha, n, draft, title, twice])'),
    })
    for (const [stem, given] of [
      ['a', GIVEN],
      ['a.job1', { n: '3' }],
    ] as const) {
      const pairs = Object.entries(given)
      await project.byHand([
        PAPERMILL,
        `${stem}.ipynb`,
        'plain.ipynb',
        ...pairs.flatMap((pair) => ['-p', ...pair]),
      ])
      const job = await project.asJob(`${stem}.ipynb`, {
        id: 'job1',
        args: pairs.map((pair) => pair.join('=')),
      })
      t.equal(job.exitCode, 0)
      t.strictSame(
        resultOf(project.read(`${stem}.job1.ipynb`)),
        resultOf(project.read('plain.ipynb')),
      )
    }
    t.match(await project.asJob('a.ipynb', { args: ['alhpa=1'] }), {
      exitCode: 126,
      stderr: /no parameter alhpa/,
    })
  },
)

t.test('a notebook in R gets the types of its defaults', async (t) => {
  const defaults = 'alpha <- 1\nn = 1L\ndraft <- TRUE\ntitle <- "none" # shown\ngenes <- c("A")'
  const project = twinProject(t, {
    'a.ipynb': parameterNotebook(defaults, 'cat(alpha, class(n), draft, title, genes)', 'R'),
  })
  const args = [...Object.entries(GIVEN).map((pair) => pair.join('=')), 'genes=["B", "C"]']
  t.match(await project.asJob('a.ipynb', { args }), {
    exitCode: 0,
    stdout: `5e-08 integer FALSE ${GIVEN.title} B C`,
  })
})
