import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { checkFolder, checkTakenOptions } from '../../src/cli/jobs/lost-words.ts'
import { NO_PREVIEW } from '../../src/cli/jobs/program-notes.ts'
import { inheritedOptions } from '../../src/cli/jobs/session-programs.ts'
import { dataDirectory } from '../fixtures/atelier.ts'

const TRAIN = 'parser.add_argument("--name"); parser.add_argument(\'-f\')'

const submit = (line: string, usesLocalServer = false) =>
  checkTakenOptions({ words: line.split(' '), file: 'train.py' }, { text: TRAIN, usesLocalServer })

t.test('an option after the script is refused if the script would lose it', async (t) => {
  for (const rest of ['--config big.yaml', '--set=lr=0.5', '--name first', '-f data.csv']) {
    t.throws(() => submit(`train.py ${rest}`), /train\.py would not get -/, rest)
    t.doesNotThrow(() => submit(`train.py -- ${rest}`))
  }
  t.equal(submit('--name first -f train.py --json'), undefined)
  t.match(submit('train.py --time 5m'), /does not get --time/)
  t.doesNotThrow(() => submit('train.py --config atelier.toml', true))
})

t.test(
  'a file of the current folder is refused as the argument of a script elsewhere',
  async (t) => {
    const folder = await dataDirectory(t)
    mkdirSync(join(folder, 'scripts'))
    writeFileSync(join(folder, 'data.csv'), '')
    const script = join(folder, 'scripts/count.py')
    for (const word of [
      'data.csv',
      '--input=data.csv',
      './data.csv',
      '*.csv',
      'scripts/new.csv',
      '-idata.csv',
      'a,data.csv',
    ]) {
      t.throws(() => checkFolder(script, [word], folder), /--workdir \..*--workdir '?scripts/)
    }
    t.doesNotThrow(() => checkFolder(script, [join(folder, 'data.csv'), '7', 'a='], folder))
    t.match(checkFolder(script, ['new.csv'], folder), /starts in .*scripts/)
    t.doesNotThrow(() => checkFolder(join(folder, 'count.py'), ['data.csv'], folder))
  },
)

t.test(
  "a job takes over its session's programs, unless its file or cluster has its own",
  async (t) => {
    const session = { python: 'p', r: 'r', cluster: null, options: { image: 'lab' } }
    const of = (kind: 'python' | 'notebook', text: string, options = {}) =>
      inheritedOptions(session, options, { kind, text, preview: NO_PREVIEW })
    const withKernel = (name: string) => JSON.stringify({ metadata: { kernelspec: { name } } })
    t.strictSame(of('python', '#!/usr/bin/env python3\n'), { python: 'p', r: 'r', image: 'lab' })
    t.strictSame(of('python', '#!/usr/bin/env -S uv run --script\n'), { r: 'r', image: 'lab' })
    t.strictSame(of('notebook', withKernel('python3')), { python: 'p', image: 'lab' })
    t.strictSame(of('notebook', withKernel('thesis')), { image: 'lab' })
    t.strictSame(of('python', '', { cluster: 'Slurm' }), {})
  },
)

t.test("another project's programs and refusals come before those of the session", async (t) => {
  const session = { python: 'p', r: 'r', folder: '/home/ada/thesis/code' }
  const inProject = (preview: object) =>
    inheritedOptions(
      session,
      {},
      { kind: 'shell', text: '', preview: { ...NO_PREVIEW, ...preview } },
    )
  t.strictSame(inProject({ project: { python: '/home/ada/thesis', hasR: true } }), { python: 'p' })
  t.strictSame(inProject({ project: { python: '/home/ada/the', hasR: false } }), { r: 'r' })
  t.strictSame(inProject({ refusals: ['The environment is broken.'] }), {})
})
