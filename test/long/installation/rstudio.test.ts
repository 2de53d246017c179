import { once } from 'node:events'
import { existsSync } from 'node:fs'
import {
  cp,
  mkdir,
  readdir,
  readFile,
  readlink,
  realpath,
  symlink,
  writeFile,
} from 'node:fs/promises'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import type { VersionView } from '../../../src/environments/language-version.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { authority } from '../../fixtures/network/authority.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { rstudioUser } from '../rstudio/rstudio-user.ts'

const project = fileURLToPath(new URL('../../..', import.meta.url))
const place = await dataDirectory(t)
const ides = join(place, 'ides')
const build = join(ides, 'rstudio')
const ownR = join(build, 'r-4.5/bin/R')
const ada = await makeAccount(t)

// The account may have no access to this checkout and its Node.
for (const part of ['dist/runtime', 'dist/src', 'package.json']) {
  await cp(join(project, part), join(place, part), { recursive: true })
}
await cp(process.execPath, join(place, 'node'))
// A build of release 0.1.0, as far as the installer reads it.
await mkdir(join(ides, '.rstudio-before/r'), { recursive: true })
await writeFile(join(ides, '.rstudio-before/installed.json'), '{"recipe":"(1)","versions":{}}')
await symlink('r/bin/R', join(ides, '.rstudio-before/default-r'))
await symlink('.rstudio-before', build)
await execa('chown', ['-hR', ada.name, ides])
const site = authority(t)
const AUTHORITIES = '/etc/ssl/certs/ca-certificates.crt'
await writeFile(join(place, 'authorities'), [
  await readFile(AUTHORITIES),
  await readFile(site.file),
])
await writeFile(join(place, 'R'), '#!/bin/sh\necho R version 4.6.1\n', { mode: 0o755 })

/** Runs a command as ada, on a server with an authority of its own, whose only R is too new, and which has no compiler and no conda. */
async function asAda(...command: readonly string[]): Promise<string> {
  const hide = `set -e; mount --bind ${place}/R /usr/bin/R; mount -t tmpfs none /usr/lib/R
    [ ! -e /usr/bin/cc ] || mount --bind /bin/false /usr/bin/cc
    mount --bind ${place}/authorities ${AUTHORITIES}; exec "$@"`
  const become = ['setpriv', `--reuid=${ada.uid}`, `--regid=${ada.gid}`, '--init-groups']
  const { stdout } = await execa(
    'unshare',
    ['--mount', 'sh', '-c', hide, 'sh', ...become, 'env', 'PATH=/usr/bin:/bin', ...command],
    { cwd: ada.home, env: { HOME: ada.home } },
  )
  return stdout
}

const atelierAsAda = (...words: readonly string[]) =>
  asAda(`${place}/node`, `${place}/dist/src/main.js`, ...words, '--set', `ides.directory=${ides}`)

t.test('an ordinary account updates RStudio, which keeps its R and adds the newest', async (t) => {
  const before = await readdir(ada.home)
  t.match(await atelierAsAda('ide', 'install', 'rstudio'), /^RStudio: installed$/m)
  t.match(await readFile(`${build}.log`, 'utf8'), /^Successfully installed py-rattler/m)
  t.match(await atelierAsAda('ide', 'list'), /^rstudio +RStudio +installed +2024\.04\.2/m)
  t.equal(await readlink(join(build, 'default-r')), 'r/bin/R')
  t.strictSame(await readdir(ada.home), before, 'no cache stays in the home directory')
  t.strictSame(await readdir(build), [
    'default-r',
    'env',
    'installed.json',
    'r',
    'r-4.5',
    'static-files',
  ])
  const absolute = ['-lname', '/*', '!', '-lname', AUTHORITIES]
  t.equal(await asAda('find', `${build}/`, ...absolute, '-o', '!', '-perm', '-o=r'), '')
  for (const link of [
    'bin/quarto/bin/tools/pandoc',
    'resources/mathjax-27/MathJax.js',
    'resources/dictionaries/en_US.dic',
  ]) {
    t.ok(existsSync(join(build, 'env/lib/rstudio', link)), link)
  }
  t.match(await atelierAsAda('ide', 'install', 'rstudio'), /^RStudio: already up to date$/m)
})

t.test(
  'the command line lists the new R, and says that RStudio cannot run the other',
  async (t) => {
    const listed = await atelierAsAda('versions')
    t.match(listed, /^R 4\.6\.1 .*\(RStudio needs R 3\.6 to 4\.5 on this server\)$/m)
    t.match(listed, /^R 4\.4\.\d+ \(installed with RStudio\) +\S+\/rstudio\/r\/bin\/R$/m)
    t.match(listed, new RegExp(`^R 4\\.5\\.\\d+ \\(installed with RStudio\\) +${ownR}$`, 'm'))
  },
)

/** Removes the variables that would name authorities. */
const WITHOUT_AUTHORITIES = ['env', '-uCURL_CA_BUNDLE', '-uSSL_CERT_FILE', '-uSSL_CERT_DIR']

/** The libraries of the tidyverse's sources: their names for pkg-config, a header, and a function of each. */
const LIBRARIES = [
  ['zlib', 'zlib.h', 'zlibVersion'],
  ['liblzma', 'lzma.h', 'lzma_version_string'],
  ['libcurl', 'curl/curl.h', 'curl_version'],
  ['openssl', 'openssl/ssl.h', 'SSL_new'],
  ['libxml-2.0', 'libxml/parser.h', 'xmlInitParser'],
  ['fontconfig', 'fontconfig/fontconfig.h', 'FcInit'],
  ['freetype2', 'freetype/freetype.h', 'FT_Init_FreeType'],
  ['harfbuzz', 'hb-ft.h', 'hb_ft_font_create'],
  ['fribidi', 'fribidi.h', 'fribidi_log2vis'],
  ['libpng', 'png.h', 'png_access_version_number'],
  ['libtiff-4', 'tiffio.h', 'TIFFGetVersion'],
  ['libwebpmux', 'webp/mux.h', 'WebPGetMuxVersion'],
  ['libwebp', 'webp/encode.h', 'WebPGetEncoderVersion'],
] as const

/** Builds a package that links all of them, and serves it as a repository with a certificate of the site. Returns its URL. */
async function startRepository(t: Test): Promise<string> {
  const source = join(place, 'answer')
  await mkdir(join(source, 'src'), { recursive: true })
  const names = LIBRARIES.map(([name]) => name).join(' ')
  const files = {
    DESCRIPTION: 'Package: answer\nVersion: 1.0\n',
    NAMESPACE: 'useDynLib(answer)\n',
    'src/Makevars': `PKG_CPPFLAGS = $(shell pkg-config --cflags ${names})\nPKG_LIBS = $(shell pkg-config --libs ${names})\n`,
    'src/answer.c': `${LIBRARIES.map(([, header, name]) => `#include <${header}>\nvoid *use_${name} = ${name};`).join('\n')}
      void answer(int *it) { *it = 42; }`,
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(source, name), text)
  const { stdout: archive } = await execa('tar', ['-cz', 'answer'], {
    cwd: place,
    encoding: 'buffer',
  })
  const { certificate_file, key_file } = site.sign('repository', 'IP:127.0.0.1')
  const tls = { cert: await readFile(certificate_file), key: await readFile(key_file) }
  const server = createServer(tls, ({ url = '' }, response) => {
    if (url.endsWith('.tar.gz')) response.end(archive)
    else if (url.endsWith('/PACKAGES')) response.end(files.DESCRIPTION)
    else response.writeHead(404).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`
}

t.test(
  "a package from the site's repository is built, and goes into the library of the user",
  async (t) => {
    const url = await startRepository(t)
    const code = `install.packages("answer", repos = "${url}", quiet = TRUE); library(answer)
    cat(.C("answer", 0L)[[1]], find.package("answer"), startsWith(getOption("repos"), "https://"))`
    for (const [program, series] of [
      [join(build, 'default-r'), '4.4'],
      [ownR, '4.5'],
    ] as const) {
      t.equal(
        await asAda(...WITHOUT_AUTHORITIES, program, '--no-echo', '-e', code.replace('\n', ';')),
        `42 ${ada.home}/R/x86_64-conda-linux-gnu-library/${series}/answer TRUE`,
      )
    }
    // A Python inside rsession, as with reticulate, gets the OpenSSL of rsession.
    const open = `import urllib.request as r; print(r.urlopen("${url}/PACKAGES").status)`
    const preload = `LD_PRELOAD=${build}/env/lib/libcrypto.so.3:${build}/env/lib/libssl.so.3`
    t.equal(await asAda(...WITHOUT_AUTHORITIES, preload, 'python3', '-c', open), '200')
  },
)

t.test('another account uses that R in a job and as a kernel', async (t) => {
  await symlink(join(TEST_CACHE, 'ides', 'jupyter'), join(ides, 'jupyter'))
  const atelier = await startTestAtelier(t, [`ides.directory="${ides}"`])
  const user = await signIn(atelier.signInLink)
  const { body } = await user.request<{ items: VersionView[] }>('GET', '/api/v1/versions')
  t.ok(body.items.some(({ id }) => id === ownR))

  const file = join(place, 'knit.R')
  const knit = `library(shiny); setwd(tempdir()); writeLines("\`r 6 * 7\` in \`r R.home()\`", "a.Rmd")
    cat(readLines(rmarkdown::render("a.Rmd", "html_fragment", quiet = TRUE)))`
  await writeFile(file, knit)
  const { id } = await submit(user, { kind: 'r', script: file, r: ownR })
  await untilJob(user, id, { exitCode: 0 })
  const output = await (await user.fetch(`/api/v1/jobs/${id}/output`)).text()
  t.match(output, /<p>42 in\s\S+\/\.rstudio-\w+\/r-4\.5\/lib\/R<\/p>/)

  const { url } = await user.start('jupyterlab', 'Active', { r: ownR })
  const kernel = await startKernel(user, url, 'ir')
  t.match(await kernel.run('cat(R.home())'), /\/\.rstudio-\w+\/r-4\.5\/lib\/R$/)
})

t.test('compiled packages load in RStudio after updates have removed their build', async (t) => {
  // Without the second R and with the linker flags of release 0.2.0.
  const first = await realpath(build)
  await execa('rm', ['-r', join(first, 'r')])
  await execa('ln', ['-sfn', 'r-4.5/bin/R', join(first, 'default-r')])
  const library = `${ada.home}/R/x86_64-conda-linux-gnu-library/4.5/answer/libs/answer.so`
  t.ok(
    (await readFile(library)).includes(`${build}/r-4.5/lib`),
    'new packages name a lasting folder',
  )
  await asAda('sed', '-i', '/^LDFLAGS += /d', join(first, 'r-4.5/lib/R/etc/Makeconf'))
  await asAda('cp', '-r', join(place, 'answer'), '.')
  await asAda(ownR, 'CMD', 'INSTALL', 'answer')
  t.notOk((await readFile(library)).includes(`${build}/r-4.5/lib`))

  for (let update = 0; update < 2; update++) {
    await asAda('sed', '-i', 's/"recipe":"/&earlier /', join(build, 'installed.json'))
    t.match(await atelierAsAda('ide', 'install', 'rstudio'), /^RStudio: installed$/m)
  }
  t.equal(await readlink(first), 'rstudio')
  const copy = join(place, 'answer.so')
  await cp(library, copy)
  // R's own program would lend its folder of libraries to the package, which rsession does not.
  const { rstudio } = await (await rstudioUser(t, [`ides.directory="${ides}"`])).start({ r: ownR })
  t.equal(await rstudio.value(`try({dyn.load("${copy}"); .C("answer", 0L)[[1]]})`), '42')
})
