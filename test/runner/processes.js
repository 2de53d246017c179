// Decides which process runs which test files. The files of a folder share a process, because its start takes longer than most tests.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compiled, importSource } from './compile.js'

const { LOADING_TEST } = await importSource('test/runner/outcome.ts')

/** Test files with a process of their own, because they take long or change settings of the whole process. */
const SEPARATE =
  /^test\/((browser|e2e)\/[^/]*$|(cluster|long|monitoring\/doctor|systemd)\/|database\/embedded\/embedded)/
/** Long tests that share a process nevertheless, and with it one Keycloak. */
const TOGETHER = /^test\/long\/identity\/keycloak\//
/** The slowest processes by the start of their names, longest first. They start first, so that no processor is idle at the end. */
const SLOW = [
  'e2e/configuration',
  'e2e/cluster',
  'e2e/jobs',
  'browser/first-session',
  'browser/pages',
  'launcher/plugins',
  'browser/',
  'e2e/server',
  'ides',
  'launcher/',
  'e2e/',
  'monitoring/doctor/',
  'cluster/udp',
  'database',
  'jobs',
  'packages',
]

/** Returns the processes for these test files. Each has a name for reports and the script that it runs. */
export function processesFor(project, files) {
  const alone = files.filter((file) => SEPARATE.test(file) && !TOGETHER.test(file))
  const folders = new Map()
  for (const file of files.filter((each) => !alone.includes(each))) {
    const folder = dirname(file)
      .split('/', file.startsWith('test/web/') ? 2 : 3)
      .join('/')
    folders.set(folder, [...(folders.get(folder) ?? []), file])
  }
  return [
    ...alone.map((file) => ({ name: file, script: compiled(project, file) })),
    ...[...folders].map(([folder, inside]) => ({
      name: inside.length === 1 ? inside[0] : folder,
      script: inside.length === 1 ? compiled(project, inside[0]) : group(project, folder, inside),
    })),
  ].toSorted((a, b) => rank(a.name) - rank(b.name))
}

function rank(name) {
  const place = SLOW.findIndex((start) => name.startsWith(`test/${start}`))
  return place < 0 ? SLOW.length : place
}

/**
 * Returns a script that runs these files one after the other. Its first test lasts until all files are loaded, because tap would
 * otherwise end early.
 */
function group(project, folder, files) {
  const script = join(project, '.tap', 'groups', `${folder.replaceAll('/', '-')}.js`)
  const imports = files.map(
    (file) => `await import('${pathToFileURL(compiled(project, file)).href}')`,
  )
  const lines = [
    `import t from 'tap'`,
    `let loaded`,
    `t.test('${LOADING_TEST}', () => new Promise((resolve) => (loaded = resolve)))`,
    ...imports,
    `loaded()`,
  ]
  mkdirSync(dirname(script), { recursive: true })
  writeFileSync(script, `${lines.join('\n')}\n`)
  return script
}
