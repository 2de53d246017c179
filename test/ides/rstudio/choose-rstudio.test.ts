import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { environmentOfR, findServerR } from '../../../src/ides/rstudio/front/choose-r.ts'
import { chooseInImage, chooseOnHost } from '../../../src/ides/rstudio/front/choose-rstudio.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { needs } from '../../fixtures/needs.ts'
import { placeRServer } from '../../fixtures/sessions/rserver.ts'
import { startIde } from '../fixtures/running-ide.ts'

const serverAt = (file: string) => ({ file, rsession: join(dirname(file), 'rsession'), lacks: [] })
const HIDDEN = serverAt('/nonexistent/rserver')
const BUILD = import.meta.dirname

async function choose(offer: Parameters<typeof chooseInImage>[0], ...imageServers: string[]) {
  const lines: string[] = []
  const deps = { environment: { PATH: '/usr/bin:/bin' }, log: (line: string) => lines.push(line) }
  return { chosen: await chooseInImage(offer, deps, imageServers), log: lines.join('\n') }
}

t.test("an image's RStudio Server wins over both kinds of the node's RStudio", async (t) => {
  const own = await placeRServer(await dataDirectory(t))
  const ofNode = serverAt(await placeRServer(await dataDirectory(t)))
  // As in rocker's images.
  const link = join(await dataDirectory(t), 'rserver')
  symlinkSync(own, link)
  for (const offer of [{ build: BUILD }, { server: ofNode }]) {
    t.strictSame(await choose(offer, link), { chosen: { server: serverAt(own) }, log: '' })
  }
  t.strictSame((await choose({ server: ofNode })).chosen, { server: ofNode })
})

t.test("the node's build runs in an image without a usable server, which is logged", async (t) => {
  const workbench = await placeRServer(await dataDirectory(t), { isWorkbench: true })
  const old = await placeRServer(await dataDirectory(t), { version: '2023.12.1' })
  writeFileSync(old, '#!/bin/sh\necho "  --www-port arg"\n')
  const { chosen, log } = await choose({ server: serverAt(old), build: BUILD }, workbench, old)
  t.strictSame(chosen, { build: BUILD })
  t.match(log, /^This .* Posit Workbench\.\nThis .*\(2023\.12\.1\).* 2024\.12 or newer\.$/)
  await t.rejects(choose({ server: HIDDEN }, old), /This image has no usable RStudio Server/)
})

t.test("the build replaces the node's RStudio Server only in an image", async (t) => {
  const offer = { server: HIDDEN, buildForImages: BUILD }
  t.strictSame((await choose(offer)).chosen, { build: BUILD })
  t.throws(() => chooseOnHost(offer), /This host has no \/nonexistent\/rserver\./)
})

t.test('a session finds the RStudio Server of its image', needs('mounts'), async (t) => {
  const image = await dataDirectory(t)
  chmodSync(image, 0o755)
  mkdirSync(join(image, 'usr-local-bin'))
  symlinkSync(await placeRServer(await dataDirectory(t)), join(image, 'usr-local-bin/rserver'))
  // The mount hides the machine's Node, if that is in the same folder.
  copyFileSync(process.execPath, join(image, 'usr-local-bin/node'))
  const mount = { source: join(image, 'usr-local-bin'), target: '/usr/local/bin' }
  const pageOf = async (environment: Record<string, string>) =>
    (await (await startIde(t, 'rstudio', { mount, environment })).ask('GET', '/')).body
  t.match(await pageOf({ ATELIER_HOST_ROOT: image }), '"www-socket"')
  t.notMatch(await pageOf({}), '"www-socket"', "without an image, the node's choice holds")
})

/** Returns an environment whose R reports this version. */
async function withR(t: Test, version: string) {
  const folder = await dataDirectory(t)
  const script = `#!/bin/sh\nprintf '\\natelier\\n${version}\\n/r\\n'\n`
  writeFileSync(join(folder, 'R'), script, { mode: 0o755 })
  return { PATH: folder }
}

t.test('RStudio Server starts with R 4.6 only if it is 2026.04 or newer', async (t) => {
  const old = await placeRServer(await dataDirectory(t), { version: '2026.01.1+403' })
  const current = await placeRServer(await dataDirectory(t), { version: '2026.04.0+526' })
  await t.rejects(findServerR(old, await withR(t, '4.6.1')), /4\.6\.1.*2026\.01\.1.*need 2026\.04/)
  await t.resolves(findServerR(old, await withR(t, '4.5.3')))
  await t.resolves(findServerR(current, await withR(t, '4.6.1')))
})

t.test("the node's R does not replace one that is too new in an image of the site", async (t) => {
  const environment = { ...(await withR(t, '4.6.1')), ATELIER_IMAGE: 'r-ver' }
  const deps = { environment, directory: '/nonexistent', log: () => {} }
  await t.rejects(environmentOfR(BUILD, deps), /but R is 4\.6\.1\. Choose an image /)
})
