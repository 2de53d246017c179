import { execFileSync } from 'node:child_process'
import { linkSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { largestScript, parseLargest } from '../../../src/files/disks/largest.ts'

const run = (script: string, home: string) =>
  execFileSync('sh', ['-c', script], {
    cwd: home,
    env: { HOME: home, PATH: `${home}/bin:/usr/bin:/bin` },
    encoding: 'utf8',
    stdio: 'pipe',
  })

t.test('the sizes are those of du, and caches and the bin are named', async (t) => {
  const home = t.testdir()
  const caches = {
    bin: '.local/share/Trash',
    renv: '.cache/R/renv/cache',
    conda: 'miniforge3/pkgs',
    uv: '.cache/uv',
    pip: '.cache/pip',
  }
  const small = Array.from({ length: 50 }, (_, at) => `small/${at}`)
  const files = [
    ...small,
    ...Object.values(caches)
      .toReversed()
      .map((path) => `${path}/a`),
    'two\nlines',
    '-é x/a/b/c',
  ]
  for (const [at, path] of files.entries()) {
    mkdirSync(dirname(join(home, path)), { recursive: true })
    writeFileSync(join(home, path), Buffer.alloc(Math.max(120_000, (at - 49) * 300_000), 1))
  }
  linkSync(join(home, '-é x/a/b/c'), join(home, '-é x/a/b/same'))
  symlinkSync('/usr', join(home, 'link'))
  const { bytes, items } = parseLargest(run(largestScript(600), home))
  const du = (path: string) => parseInt(run(`du -sk -- '${path.replace('?', '\n')}'`, home)) * 1024
  t.equal(bytes, du('.'))
  t.strictSame(
    items.filter((item) => item.bytes !== du(item.path)),
    [],
  )
  const named = items.filter(({ kind }) => kind !== 'entry').map(({ kind, path }) => [kind, path])
  t.strictSame(named, Object.entries(caches))
  t.equal(items.length - named.length, 30)
  t.ok(['two?lines', '-é x'].every((path) => items.some((item) => item.path === path)))
})

t.test('a search that does not end is cut short, and keeps what it has found', async (t) => {
  const home = t.testdir({ bin: {} })
  const du = String.raw`case "$*" in *-a*) printf '8\t./first\0'; exec sleep 1000 ;; esac`
  writeFileSync(join(home, 'bin/du'), `#!/bin/sh\n${du}\n`, { mode: 0o755 })
  t.strictSame(parseLargest(run(largestScript(2), home)), {
    bytes: null,
    items: [{ kind: 'entry', path: 'first', bytes: 8192 }],
  })
})

t.test('an empty home is measured completely', async (t) => {
  const { bytes, items } = parseLargest(run(largestScript(600), t.testdir()))
  t.strictSame([typeof bytes, items], ['number', []])
})
