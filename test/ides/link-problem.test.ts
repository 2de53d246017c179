import t from 'tap'
import { linkProblem } from '../../src/ides/jupyter/link-problem.ts'

t.test('a link that opens a repository needs nbgitpuller and Git', async (t) => {
  const build = (packages: object) => ({
    venv: { lib: { 'python3.11': { 'site-packages': packages } } },
  })
  const root = t.testdir({ plain: build({}), full: build({ nbgitpuller: {} }), git: '' } as never)
  t.match(await linkProblem(`${root}/plain`, root), /lacks nbgitpuller.*ides\.jupyter_packages/)
  t.match(await linkProblem(`${root}/full`, '/nowhere'), /lacks Git/)
  t.equal(await linkProblem(`${root}/full`, root), null)
  t.equal(await linkProblem(`${root}/none`, root), null, "the system's Jupyter is unknown")
})
