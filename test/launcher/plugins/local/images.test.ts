import { mkdirSync, realpathSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { parseDriverLibraries } from '../../../../src/launcher/plugins/local/images/gpu-driver.ts'
import {
  findJobImage,
  imageVariables,
} from '../../../../src/launcher/plugins/local/images/job-image.ts'
import { findLinkTargets } from '../../../../src/launcher/plugins/local/images/linked-paths.ts'
import { outermost } from '../../../../src/launcher/plugins/local/images/runtime-config.ts'
import { jobCommand, PLAIN_LOGIN } from '../../../../src/launcher/plugins/local/job-command.ts'
import { dataDirectory } from '../../../fixtures/atelier.ts'

t.test('a job takes the variables of its image, but not those of its own account', async (t) => {
  const entries = [
    'PATH=/opt/conda/bin',
    'A=b=c',
    'HOME=/home/jovyan',
    'USER=jovyan',
    'CACHE=/home/jovyan/.cache',
    'ATELIER_TOKEN=x',
    'a.b=1',
  ]
  t.strictSame(imageVariables(entries, false), {
    PATH: '/opt/conda/bin',
    A: 'b=c',
    ATELIER_HOST_ROOT: '/.atelier-host',
  })
})

t.test(
  "the server's driver for GPUs follows the programs and libraries of the image",
  async (t) => {
    const { PATH, LD_LIBRARY_PATH } = imageVariables(['PATH=/bin', 'LD_LIBRARY_PATH=/cuda'], true)
    t.strictSame([PATH, LD_LIBRARY_PATH], ['/bin:/.atelier-gpu', '/cuda:/.atelier-gpu'])
    const listed = `5 libs found in cache
\tlibcuda.so.1 (libc6) => /lib32/libcuda.so.1
\tlibcuda.so.1 (libc6,x86-64) => /lib/libcuda.so.1
\tlibcuda.so.1 (libc6,x86-64) => /old/libcuda.so.1
\tlibcudart.so.12 (libc6,x86-64) => /lib/libcudart.so.12
\tlibnvidia-ml.so.1 (libc6,x86-64) => /lib/libnvidia-ml.so.1`
    t.strictSame(parseDriverLibraries(listed, 'x64'), [
      '/lib/libcuda.so.1',
      '/lib/libnvidia-ml.so.1',
    ])
  },
)

t.test('an image shows where the links of the IDEs lead', async (t) => {
  const folder = realpathSync(await dataDirectory(t))
  for (const name of ['own/vscode', 'shared/build'])
    mkdirSync(join(folder, name), { recursive: true })
  symlinkSync('build', join(folder, 'shared/jupyter'))
  symlinkSync('../shared/jupyter', join(folder, 'own/jupyter'))
  symlinkSync('/nonexistent', join(folder, 'own/rstudio'))
  t.strictSame(await findLinkTargets(join(folder, 'own')), [
    join(folder, 'shared/jupyter'),
    join(folder, 'shared/build'),
  ])
  t.strictSame(await findLinkTargets(join(folder, 'missing')), [])
})

t.test('a path below another one is not mounted again', async (t) => {
  const paths = ['/home/ada', '/home', '/homes', '/data/', '/data', '/data/..x']
  t.strictSame(outermost(paths), ['/home', '/homes', '/data/'])
})

t.test('only the name and digest of a stored image are accepted', async (t) => {
  const settings = { directory: '/nonexistent', binds: [], programs: [], path: undefined }
  for (const reference of ['tools', `../tools@sha256:${'a'.repeat(64)}`, 'tools@sha256:../..'])
    await t.rejects(findJobImage(reference, settings), /only as NAME@DIGEST/)
  await t.rejects(
    findJobImage(`tools@sha256:${'a'.repeat(64)}`, settings),
    /does not have the image tools/,
  )
})

t.test(
  'the runtime enters an image as the account, without privileges, and stores no variable',
  async (t) => {
    const { args, runtimeConfig } = jobCommand({
      directory: '/jobs/1',
      account: { name: 'ada', uid: 1001, gid: 100, home: '/home/ada', shell: '/bin/bash' },
      become: true,
      login: PLAIN_LOGIN,
      workingDirectory: '/home/ada',
      command: { exe: '/bin/true', args: [], environment: { KEY: 'very-secret' } },
      image: {
        name: 'tools',
        folder: '/store/1',
        runtime: 'crun',
        variables: {},
        paths: [],
        driverFiles: [],
      },
    })
    const { root, process, linux } = runtimeConfig as Record<string, Record<string, unknown>>
    t.strictSame(
      [root?.['readonly'], process?.['user'], process?.['noNewPrivileges'], linux?.['namespaces']],
      [true, { uid: 1001, gid: 100 }, true, [{ type: 'mount' }]],
    )
    t.notMatch(JSON.stringify([args, runtimeConfig]), 'very-secret')
  },
)
