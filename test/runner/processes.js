// Decides which process runs which test files. The files of a folder share a process, because its start takes longer than most tests.
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compiled, importSource } from './compile.js'

const { LOADING_TEST } = await importSource('test/runner/outcome.ts')

/** Test files with a process of their own, because they take long or change settings of the whole process. */
const SEPARATE =
  /^test\/(e2e\/[^/]*$|(cluster|long|monitoring\/doctor)\/|database\/embedded\/embedded|teams\/folder)/
/** Long tests that share one process for each part nevertheless, and with it their Atelier, browser, cluster or Keycloak. */
const TOGETHER = [
  'balancers/',
  'browser/admin-pages.',
  'browser/app-list.',
  'browser/cluster-pages.',
  'browser/session-pages.',
  'browser/widths.',
  'cluster/network.',
  'cluster/sick-listeners.',
  'files/browse.',
  'files/views.',
  'helm/',
  'identity/keycloak/',
  'job-pages/',
  'jobs/output.',
  'jobs/schedules.',
  'jobs/webhooks.',
  'nodes/',
  'operations/cluster-doctor.',
  'operations/nginx-upstreams.',
  'sessions/broken-ides.',
  'sessions/idle-policy.',
]
/** The slowest processes by the start of their names, longest first. They start first, so that no processor is idle at the end. */
const SLOW = [
  'smoke/',
  'e2e/configuration',
  'browser/',
  'e2e/job',
  'e2e/server',
  'launcher/plugins',
  'ides',
  'launcher/',
  'e2e/',
  'monitoring/doctor/',
  'cluster/udp',
  'database',
  'jobs',
]

/** Returns the processes for these test files. Each has a name for reports, its files and the script that it runs. */
export function processesFor(project, files) {
  const alone = files.filter((file) => SEPARATE.test(file) && !isTogether(file))
  const folders = new Map()
  for (const file of files.filter((each) => !alone.includes(each))) {
    const folder = dirname(file)
      .split('/', file.startsWith('test/web/') ? 2 : 3)
      .join('/')
    folders.set(folder, [...(folders.get(folder) ?? []), file])
  }
  return [
    ...alone.map((file) => ({ name: file, files: [file], script: compiled(project, file) })),
    ...[...folders].map(([folder, inside]) => ({
      name: inside.length === 1 ? inside[0] : folder,
      files: inside,
      script: inside.length === 1 ? compiled(project, inside[0]) : group(project, folder, inside),
    })),
  ].toSorted((a, b) => rank(a.name) - rank(b.name))
}

function isTogether(file) {
  return TOGETHER.some((start) => file.startsWith(`test/long/${start}`))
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
