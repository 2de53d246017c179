import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { libraryName } from '../../../../src/launcher/plugins/kit/images/library-name.ts'
import { programText } from '../../../../src/system/program-text.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'

const read = (name: string) =>
  programText(new URL(`../../../../src/launcher/plugins/kit/images/${name}`, import.meta.url))
const FUNCTIONS = read('prefer-image.sh') + read('prepare-image.sh')

/** A stand-in for R that only names its home, which is the folder of the image. */
const R = { 'bin/R': '#!/bin/sh\necho "$IMAGE"', 'library/base/DESCRIPTION': 'Version: 4.5.1' }

/** Prepares an image with these files and variables, and runs a script. Its folder stands for /usr/local and the home. */
async function inImage(t: Test, files: Record<string, string>, script: string, variables = {}) {
  const folder = await dataDirectory(t)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text, { mode: name.endsWith('.txt') ? 0o644 : 0o755 })
  }
  const env = { HOME: folder, IMAGE: folder, PATH: `${folder}/bin:/usr/bin:/bin`, ...variables }
  const program = `${FUNCTIONS.replaceAll('/usr/local', folder)}\natelier_prepare_image x hooks\n${script}`
  const result = await execa('/bin/sh', ['-c', program], { env, extendEnv: false, reject: false })
  const libraries = join(folder, '.local/share/atelier/images/x')
  const short = (text: string) => text.replaceAll(libraries, 'OWN').replaceAll(folder, '')
  const { exitCode, stdout, stderr } = result
  return { exitCode, libraries, stdout: short(stdout), stderr: short(stderr) }
}

t.test('hooks run in order, and change variables but not the standard output', async (t) => {
  const hooks = {
    'bin/start-notebook.d/9.sh': `export ORDER="it's\nfirst"; unset OLD; echo chatter; set -eu`,
    'bin/before-notebook.d/1.sh': 'ORDER="$ORDER, second$MISSING"; false',
    'bin/before-notebook.d/2': '#!/bin/sh\necho program; export ORDER=lost',
    'bin/before-notebook.d/3.txt': 'echo never',
  }
  const { stdout, stderr } = await inImage(t, hooks, 'echo "$ORDER ${OLD-unset}"', { OLD: '1' })
  t.equal(stdout, "it's\nfirst, second unset")
  t.equal(
    stderr,
    'chatter\natelier: Warning: The hook /bin/before-notebook.d/1.sh of the image has failed.\nprogram',
  )
})

t.test('the start does not wait for a program that a hook leaves running', async (t) => {
  const hook = '(until [ -e "$HOME/gate" ]; do sleep 0.1; done) >/dev/null 2>&1 &'
  const files = { 'bin/before-notebook.d/1.sh': hook }
  t.equal((await inImage(t, files, 'touch "$HOME/gate"; sleep 0.3; echo up')).stdout, 'up')
})

t.test('a hook that exits ends the start, as it ends the entrypoint', async (t) => {
  const result = await inImage(t, { 'bin/before-notebook.d/1.sh': 'exit 0' }, 'echo up')
  t.match(result, { exitCode: 126, stdout: /^$/, stderr: 'has ended the start' })
})

t.test(
  "the user's library of R exists, and precedes those that the image puts first",
  async (t) => {
    const show = 'echo "<$R_LIBS> $R_LIBS_USER"'
    const plain = await inImage(t, R, show)
    t.equal(plain.stdout, '<> OWN/R/%v')
    t.ok(existsSync(join(plain.libraries, 'R/4.5')))
    const rocker = { ...R, 'etc/Renviron.site': "A=1\nR_LIBS=${R_LIBS-'/site:/base'}\n" }
    t.equal((await inImage(t, rocker, show)).stdout, '<:> OWN/R/%v:/site:/base')
    const variables = { R_LIBS: '/first', R_LIBS_USER: '/user' }
    t.equal((await inImage(t, rocker, show, variables)).stdout, '<:> OWN/R/%v:/user:/first')
  },
)

t.test('pip and Julia may write to the libraries of the user', async (t) => {
  const show = 'echo "$PYTHONUSERBASE $PIP_BREAK_SYSTEM_PACKAGES <$JULIA_DEPOT_PATH>"'
  t.equal((await inImage(t, {}, show)).stdout, 'OWN/python 1 <>')
  const variables = { JULIA_DEPOT_PATH: '/opt/julia', PIP_BREAK_SYSTEM_PACKAGES: '0' }
  t.equal((await inImage(t, {}, show, variables)).stdout, 'OWN/python 0 <OWN/julia:/opt/julia>')
})

t.test("the user's own conda environment does not get the personal packages", async (t) => {
  // Virtual environments with a folder conda-meta stand in for those of conda.
  const script = `for name in image own; do
      /usr/bin/python3 -m venv --without-pip --system-site-packages "$IMAGE/$name" && mkdir "$IMAGE/$name/conda-meta"
    done
    PATH=$IMAGE/image/bin:$PATH; atelier_prepare_image x none
    for name in image own; do "$IMAGE/$name/bin/python3" -c 'import site, sys; print(site.USER_SITE in sys.path)'; done`
  t.equal((await inImage(t, {}, script)).stdout, 'True\nFalse')
})

t.test("after the startup files, the image's own choices count again", async (t) => {
  const script = `atelier_note_image_choices; export VIRTUAL_ENV=/login CONDA_PREFIX=/login PATH=/login
    atelier_prefer_image; echo "$VIRTUAL_ENV <$CONDA_PREFIX> $PATH"`
  const { stdout } = await inImage(t, {}, script, { VIRTUAL_ENV: "/opt/it's $here" })
  t.equal(stdout, "/opt/it's $here <> OWN/python/bin:/bin:/usr/bin:/bin:/login")
})

t.test('all versions of an image share one folder of libraries', async (t) => {
  for (const version of ['', ':4.6', `:4.6@sha256:${'a'.repeat(64)}`])
    t.equal(libraryName(`host:5000/rocker/r-ver${version}`), 'host_5000_rocker_r-ver')
  t.equal(libraryName('my image.sif'), 'my_image.sif')
})
