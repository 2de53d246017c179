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

/** For each parameter: its default, what the job gets, and the same value in YAML for papermill. */
const TYPES = {
  python: {
    whole: ['1', '12', '12'],
    fraction: ['0.5', '2', '2.0'],
    flag: ['True', 'false', 'false'],
    text: ['"a"', '007', '"007"'],
    word: ['"a"', 'None', '"None"'],
    'label: str | None': ['None', 'None', 'null'],
    'region: "Optional[str]"': ['"North"', 'None', 'null'],
    'code: str | None': ['None', '007', '"007"'],
    'limit: int | None': ['5', 'None', 'null'],
    free: ['None', '1.5', '1.5'],
    sizes: ['[1]', '[100000, 300000]', '[100000, 300000]'],
    model: ['{}', '{"rate": 0.1, "on": null}', '{rate: 0.1, "on": null}'],
  },
  R: {
    number: ['1', '300000', '300000'],
    flag: ['TRUE', 'false', 'false'],
    text: ['"a"', '007', '"007"'],
    free: ['NULL', '300000', '300000'],
    nothing: ['1', 'NULL', 'null'],
    most: ['Inf', '3', '3'],
    sizes: ['c(1, 2)', '[100000, 300000]', '[100000, 300000]'],
    genes: ['c("A")', '["B", "007"]', '["B", "007"]'],
    computed: ['seq(1, 2, 0.5)', '[100000, 3]', '[100000, 3]'],
    model: ['list(n = 1)', '{"n": 100000}', '{n: 100000}'],
  },
} as const

for (const language of ['python', 'R'] as const) {
  t.test(
    `each type of default in ${language} gets the value that papermill gives it`,
    async (t) => {
      const rows = Object.entries<readonly [string, string, string]>(TYPES[language]).map(
        ([declaration, [value, given, yaml]]) => ({
          name: declaration.replace(/:.*/, ''),
          line: `${declaration} = ${value}`,
          given,
          yaml,
        }),
      )
      // papermill makes lists of R, where the job keeps the vector of the default.
      const print = (name: string) =>
        language === 'R' ? `dput(unlist(${name}))` : `print(repr(${name}))`
      const project = twinProject(t, {
        'a.ipynb': parameterNotebook(
          rows.map(({ line }) => line).join('\n'),
          rows.map(({ name }) => print(name)).join('\n'),
          language,
        ),
      })
      const yaml = rows.map((row) => `${row.name}: ${row.yaml}`).join('\n')
      await project.byHand([PAPERMILL, 'a.ipynb', 'plain.ipynb', '-y', yaml])
      const args = rows.map(({ name, given }) => `${name}=${given}`)
      t.match(await project.asJob('a.ipynb', { args }), { exitCode: 0 })
      t.strictSame(resultOf(project.read('a.job1.ipynb')), resultOf(project.read('plain.ipynb')))
    },
  )
}

t.test('sys.exit ends a notebook with the result that papermill has', async (t) => {
  for (const code of ['0', '3']) {
    const project = twinProject(t, {
      'a.ipynb': parameterNotebook(`import sys; sys.exit(${code})`, 'print("later")'),
    })
    const { exitCode } = await project.byHand([PAPERMILL, 'a.ipynb', 'plain.ipynb'])
    t.match(await project.asJob('a.ipynb'), { exitCode, stdout: /^$/ }, code)
  }
})

t.test("IPython's exit ends a notebook", async (t) => {
  for (const exitCode of [0, 1]) {
    const project = twinProject(t, {
      'a.ipynb': parameterNotebook(`exit(${exitCode})`, 'print("later")'),
    })
    t.match(await project.asJob('a.ipynb'), { exitCode, stdout: /^$/ })
  }
})

t.test('quit ends a notebook in R as it ends a script', async (t) => {
  for (const call of ['quit(status = 3)', 'try(q("no"))']) {
    const [first, second] = [
      `if (TRUE) { cat("before\\n"); ${call}; cat("after") }`,
      'cat("later")',
    ]
    const project = twinProject(t, {
      'a.ipynb': parameterNotebook(first, second, 'R'),
      'a.R': `${first}\n${second}\n`,
    })
    const { exitCode, stdout } = await project.byHand(['Rscript', 'a.R'])
    const job = await project.asJob('a.ipynb')
    t.strictSame([job.exitCode, job.stdout], [exitCode, stdout], job.stderr)
  }
  const project = twinProject(t, { 'a.ipynb': parameterNotebook('base::quit()', 'cat(1)', 'R') })
  t.match(await project.asJob('a.ipynb'), { exitCode: 1, stderr: /unknown status/, stdout: /^$/ })
})
