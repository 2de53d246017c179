// Each test edits the code of Jupyter as a later version might, so that changes of atelier_jupyter/server.py do not fit.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { leftOutChanges } from '../../src/monitoring/doctor/sessions/ide.ts'
import { until } from '../fixtures/until.ts'
import { makeFolder, write } from './fixtures/home-jobs.ts'
import { openNotebookKernel } from './fixtures/kernel-socket.ts'
import { CACHE, makeHome, PREFIX, startIde } from './fixtures/running-ide.ts'

/** A pattern of the names of modules, a pattern in their code, and its replacement. */
type Edit = readonly [modules: string, pattern: string, replacement: string]

const rename = (modules: string, name: string): Edit => [modules, `\\b${name}\\b`, `${name}_2`]

/** Adds an argument to the definitions and calls of a function whose arguments have no parentheses. */
const addArgument = (modules: string, name: string): Edit[] => [
  [modules, `(def ${name}\\([^)]*?),?\\s*\\)`, '\\1, more=None)'],
  [modules, `(?<!def )\\b(${name}\\((?!\\))[^()]*?),?\\s*\\)`, '\\1, more=1)'],
  [modules, `(?<!def )\\b${name}\\(\\)`, `${name}(more=1)`],
]

const CLIENT = 'jupyter_client\\.'

/** For each change, an edit that fails it when it is made. */
const RENAMED: Readonly<Record<string, readonly Edit[]>> = {
  'early_kernel.start_first_kernel': [rename(`${CLIENT}multikernelmanager`, 'new_kernel_id')],
  'fast_start.postpone_imports': [
    ['jupyterlab.labapp', '\\Z', "\nsys.modules['rfc3987_syntax'] = sys\n"],
  ],
  'shortcuts.skip_yarn': [rename('jupyterlab.commands', '_yarn_config')],
  'shortcuts.skip_r': [rename('jupyter_lsp.specs(.r_languageserver)?', 'RLanguageServer')],
  'shortcuts.skip_migration': [rename('jupyter_core.application', 'migrate_config')],
  'setting_files.ignore_broken_files': [
    rename('traitlets.config.application', 'python_config_loader_class'),
  ],
  'setting_files.ignore_broken_sections': [
    rename('jupyter_server.(config_manager|services.config.manager)', 'BaseJSONConfigManager'),
  ],
  'setting_files.notice_failed_front_ends': [
    rename('jupyter_server.extension.manager', 'load_all_points'),
  ],
  'settings.ignore_refused_values': [
    rename('traitlets.config.configurable|jupyter_events.logger|jupyterlab.labapp', '_load_config'),
  ],
  'shortcuts.connect_sooner': [['zmq', '\\Z', '\ndel RECONNECT_IVL\n']],
  'export_formats.serve_stored_formats': [
    [
      'importlib.metadata',
      'from_name\\((distribution_name)',
      '\\g<0>.replace("nbconvert", "other")',
    ],
  ],
  'kernel_list.refresh_kernels': [
    rename(`${CLIENT}kernelspec|jupyter_server.services.kernelspecs.handlers`, 'get_all_specs'),
  ],
  'kernel_sockets.use_absolute_paths': [
    // Only the method, because kernels import the function with that name.
    [`${CLIENT}.*`, '\\.write_connection_file|write_connection_file(?=\\(self)', '\\g<0>_2'],
  ],
  'language_server.use_session_environment': [rename('jupyter_lsp.specs', 'py_lsp_server')],
  'static_files.add_lasting_addresses': [rename('tornado.web', 'add_transform')],
  'pages.add_user_extensions': [rename('jupyter_server.*', 'extension_apps')],
  'shared_folders.share_files': [rename('jupyter_server.*', 'checkpoint_path')],
  'shared_folders.move_and_delete': [['jupyter_server.*filemanager', 'shutil.move', 'os.rename']],
}

/** For each change that Jupyter calls, an edit that fails it only then. */
const CALLED_DIFFERENTLY: Readonly<Record<string, readonly Edit[]>> = {
  'early_kernel.start_first_kernel': [
    [`${CLIENT}provisioning.local_provisioner`, '= launch_kernel\\(cmd', '= launch_kernel(cmd=cmd'],
  ],
  'shortcuts.skip_yarn': addArgument('jupyterlab.commands', '_yarn_config'),
  'shortcuts.skip_r': addArgument('jupyter_lsp.*', 'is_installed'),
  'shortcuts.skip_migration': addArgument('jupyter_core.application', 'migrate_config'),
  'setting_files.ignore_broken_files': [rename('traitlets.config.loader', '_find_file')],
  'setting_files.ignore_broken_sections': [rename('jupyter_server.config_manager', 'file_name')],
  'setting_files.notice_failed_front_ends': addArgument(
    'jupyter_server.extension.manager',
    'link_all_points',
  ),
  'settings.ignore_refused_values': [
    ['traitlets.config.configurable', '_load_config\\(self.config', '_load_config(cfg=self.config'],
  ],
  'kernel_list.refresh_kernels': addArgument(
    `${CLIENT}kernelspec|jupyter_server.services.kernelspecs.handlers`,
    'get_all_specs',
  ),
  'static_files.add_lasting_addresses': addArgument(
    'jupyterlab_server.handlers',
    'page_config_hook',
  ),
  // It has the same hook.
  'pages.add_user_extensions': [],
}

/** The changes that use only what every server extension uses, or only add a method. */
const INDEPENDENT = [
  'fast_start.postpone_collections',
  'shortcuts.skip_npm',
  'page_parts.serve_parts',
  'pages.explain_missing_puller',
  'share_links.set_share_url',
  'colleagues.answer_pages',
  'shared_folders.follow_links',
]

const ALL = [...Object.keys(RENAMED), ...INDEPENDENT].toSorted()

const home = makeHome(t)
const [python = ''] = readdirSync(join(CACHE, 'jupyter/venv/lib'))
let packages = ''
for (const name of ['.local', 'lib', python, 'site-packages']) {
  packages = join(packages, name)
  makeFolder(join(home, packages))
}
const updater = readFileSync(new URL('fixtures/updated-jupyter.py', import.meta.url), 'utf8')
write(home, `${packages}/usercustomize.py`, updater)

/** Uses a Jupyter with these edits, and expects that its log and the doctor name exactly these changes. */
async function expectLeftOut(t: Test, edits: readonly Edit[], names: readonly string[]) {
  const environment = { UPDATE: JSON.stringify(edits) }
  const running = await startIde(t, 'jupyterlab', { home, environment })
  for (const path of ['lab', 'lab/api/settings', 'api/kernelspecs', 'api/nbconvert']) {
    t.equal((await running.ask('GET', `${PREFIX}/${path}`)).status, 200, path)
  }
  t.equal(await (await openNotebookKernel(running, 'a.ipynb')).run('1+1'), '2')

  const ask = async (_method: string, path: string) => ({
    ...(await running.ask('GET', path)),
    headers: {},
  })
  const found = await leftOutChanges(
    'jupyterlab',
    { send: ask },
    { url: `${PREFIX}/`, keepsOutput: false },
  )
  t.strictSame(found?.match(/\w+\.\w+/g)?.toSorted() ?? [], names.toSorted(), running.log())
  const logged = () => running.log().match(/(?<=runs without the change )\S+(?=: \S)/g) ?? []
  await until(() => logged().length >= names.length)
  t.strictSame(logged().toSorted(), names.toSorted())
  // This session was started without the extension that keeps output.
  const wanting = await leftOutChanges(
    'jupyterlab',
    { send: ask },
    { url: `${PREFIX}/`, keepsOutput: true },
  )
  t.match(wanting, /kept output\.$/)
}

t.test('all changes fit the installed Jupyter', (t) => expectLeftOut(t, [], []))

t.test('Jupyter runs without the changes whose methods are renamed', (t) =>
  expectLeftOut(t, Object.values(RENAMED).flat(), Object.keys(RENAMED)),
)

t.test('Jupyter runs without the changes that fail when it calls them', (t) =>
  expectLeftOut(t, Object.values(CALLED_DIFFERENTLY).flat(), Object.keys(CALLED_DIFFERENTLY)),
)

// This also fails if a change is missing in the lists above.
t.test('a Jupyter that fails to start runs without all changes', (t) =>
  expectLeftOut(t, [['jupyterlab.commands', 'yarn config', 'other key']], ALL),
)
