import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { needsInstallation } from '../../../src/ides/ide.ts'
import { Ides } from '../../../src/ides/ides.ts'
import { RStudioFinder } from '../../../src/ides/rstudio/find-rstudio.ts'
import { SystemPrograms } from '../../../src/ides/system-programs.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { placeRServer } from '../../fixtures/sessions/rserver.ts'
import { silent } from '../../fixtures/silent-log.ts'

const OLD_SERVER = '#!/bin/sh\necho "  --www-port arg"\n'
const SERVERS = {
  old: { version: '2023.06.1' },
  new: { version: '2026.01.1+403' },
  current: { version: '2026.04.0+526' },
  workbench: { version: '2026.04.0+526.pro2', isWorkbench: true },
}

interface Machine {
  readonly server?: keyof typeof SERVERS
  readonly isNamed?: boolean
  readonly hasBuild?: boolean
  readonly isInImages?: boolean
  readonly processor?: string
}

async function machine(t: Test, given: Machine) {
  const { server, isNamed, hasBuild, isInImages = false, processor = 'x64' } = given
  const directory = await dataDirectory(t)
  const path = join(directory, 'bin')
  if (server !== undefined) await placeRServer(directory, SERVERS[server])
  if (server === 'old') await writeFile(join(path, 'rserver'), OLD_SERVER)
  if (hasBuild) {
    await mkdir(join(directory, '.rstudio-abcdef'))
    await symlink('.rstudio-abcdef', join(directory, 'rstudio'))
    const installed = { recipe: '', versions: { rstudio: '2024.04.2' } }
    await writeFile(join(directory, 'rstudio', 'installed.json'), JSON.stringify(installed))
  }
  const file = isNamed ? join(path, 'rserver') : undefined
  const system = new SystemPrograms({ path, log: silent })
  const inImages = isInImages ? (['rstudio'] as const) : []
  return {
    finder: new RStudioFinder({ directory, system, file, isInImages, processor }),
    ides: new Ides({ directory, path, rserver: file, inImages, processor, log: silent }),
  }
}

const SERVER = { kind: 'server' }
const BUILD = { kind: 'session', build: /\/\.rstudio-abcdef$/, version: '2024.04.2' }
const IMAGE = { kind: 'session', build: '/opt/atelier/ides/rstudio' }

for (const [what, given, expected] of [
  ['the build', { hasBuild: true }, BUILD],
  [
    'RStudio Server instead of the build',
    { hasBuild: true, server: 'new' },
    { ...SERVER, buildForImages: BUILD.build },
  ],
  ["the build instead of Workbench's server", { hasBuild: true, server: 'workbench' }, BUILD],
  ["Workbench's server if it is named", { server: 'workbench', isNamed: true }, SERVER],
  ['the build instead of a server that is too old', { hasBuild: true, server: 'old' }, BUILD],
  ['the build of the images', { isInImages: true }, IMAGE],
  ['the named server of the images', { isInImages: true, isNamed: true }, SERVER],
] as const) {
  t.test(`sessions use ${what}`, async (t) => {
    const { finder, ides } = await machine(t, given)
    t.match(await finder.find(), expected)
    t.match((await ides.list()).at(-1), { name: 'rstudio', state: 'installed' })
  })
}

for (const [what, given, message, installs] of [
  ['nothing is installed', {}, /^It is not installed/, true],
  ['the server is too old', { server: 'old' }, /\(2023\.06\.1\).*2024\.12 or newer/, true],
  ['there is only Workbench', { server: 'workbench' }, /Workbench.*ides\.rserver/, true],
  ['the named server is too old', { server: 'old', isNamed: true, hasBuild: true }, /2023/, false],
  ['the named server is missing', { isNamed: true, hasBuild: true }, /^ides\.rserver is /, false],
  ['the processor has no build', { processor: 'arm64' }, /x86-64.*arm64.*RStudio Server/, false],
] as const) {
  t.test(`RStudio is missing if ${what}`, async (t) => {
    const status = (await (await machine(t, given)).ides.list()).at(-1)
    t.match(status, { name: 'rstudio', state: 'missing', message })
    t.equal(status && needsInstallation(status), installs, 'whether atelier start installs it')
  })
}

const scanned = (version: string, linking: string) =>
  `atelier-version\tr\topt\t/opt\t/opt/${version}/bin/R\t${version}\t/opt/${version}\t1\t${linking}\n`
const SCAN = [
  scanned('3.5.3', 'shared'),
  scanned('3.6.0', 'shared'),
  scanned('4.4.3', 'shared'),
  scanned('4.3.1', 'static'),
  scanned('4.5.0', 'shared'),
  scanned('4.6.0', 'shared'),
  scanned('4.10.0', 'shared'),
].join('')
const WITH_SERVER = `${SCAN}atelier-rserver\t2026.06.0+242\n`
const WITH_OLDER_SERVER = `${SCAN}atelier-rserver\t2025.09.2+418\n`
const LIMITED = ['3.6.0', '4.4.3']
const UP_TO_4_5 = ['3.5.3', '3.6.0', '4.4.3', '4.3.1', '4.5.0']
const ALL = [...UP_TO_4_5, '4.6.0', '4.10.0']

for (const [what, given, output, usable] of [
  ['the build runs only some Rs', { hasBuild: true }, SCAN, LIMITED],
  [
    'an old server does not lift the limit',
    { hasBuild: true, server: 'old' },
    WITH_SERVER,
    LIMITED,
  ],
  ['RStudio Server 2026.04 runs every R', { hasBuild: true, server: 'current' }, SCAN, ALL],
  ['an earlier RStudio Server runs no R 4.6', { server: 'new' }, SCAN, UP_TO_4_5],
  [
    'an image with an earlier one runs no R 4.6',
    { isInImages: true },
    WITH_OLDER_SERVER,
    UP_TO_4_5,
  ],
  ['an image with the build runs only some Rs', { isInImages: true }, SCAN, LIMITED],
  ['an image with RStudio Server runs every R', { isInImages: true }, WITH_SERVER, ALL],
] as const) {
  t.test(what, async (t) => {
    const versions = await (await machine(t, given)).ides.readVersions(output)
    t.strictSame(
      versions.filter(({ rstudioProblem }) => !rstudioProblem).map(({ version }) => version),
      usable,
    )
  })
}
