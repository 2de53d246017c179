import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t from 'tap'

// `npm run check` sees all files together, so it misses a type that only a file outside the benchmarks provides.
t.test('the benchmarks compile on their own', async (t) => {
  const { exitCode, all } = await execa('tsc', ['-p', 'bench/tsconfig.json', '--noEmit'], {
    cwd: fileURLToPath(new URL('../..', import.meta.url)),
    preferLocal: true,
    reject: false,
    all: true,
  })
  t.strictSame({ exitCode, all }, { exitCode: 0, all: '' })
})
