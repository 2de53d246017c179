import { fromRuntime, type ShellValues, shellWords } from '../../system/program-text.ts'
import type { IdeContext, IdeDeps } from '../ide.ts'
import { sessionScript } from '../session-script.ts'
import { kernelValues } from './kernels.ts'

const TERMINAL = fromRuntime('ides/jupyter/terminal.sh')

/** The naming of a Jupyter program's settings: Lab 4, Notebook 7 on Jupyter Server, or Debian's Notebook 6. */
type JupyterDialect = 'lab' | 'notebook' | 'classic'

/** The part of Jupyter that has the option for the first page. */
const FIRST_PAGE: Readonly<Record<JupyterDialect, string>> = {
  lab: 'LabApp',
  notebook: 'JupyterNotebookApp',
  classic: 'NotebookApp',
}

/** Stops JupyterLab, and Notebook 7 which includes it, from contacting the network for news, updates and extensions. */
const QUIET_LAB = [
  '--LabApp.news_url=None',
  '--LabApp.check_for_updates_class=jupyterlab.handlers.announcements.NeverCheckForUpdate',
  '--LabApp.extension_manager=readonly',
]

/** Returns the script that starts a Jupyter server for one session. */
export function jupyterScript(
  program: string,
  dialect: JupyterDialect,
  context: IdeContext & Pick<IdeDeps, 'keepsOutput' | 'historyMib'>,
): string {
  const { sessionId, prefix, home, versions = {}, jupyterBuild } = context
  const isClassic = dialect === 'classic'
  const app = isClassic ? 'NotebookApp' : 'ServerApp'
  const ownTerminals = (jupyterBuild ?? versions.python ?? versions.r) !== undefined
  // By default, the XSRF cookie has the path `/` and conflicts with those of other sessions.
  const tornado = JSON.stringify({ xsrf_cookie_kwargs: { path: `${prefix}/` } })
  const terminado = JSON.stringify({ shell_command: ['/bin/sh', '-c', TERMINAL] })
  // Each session has its own layout. Otherwise a second session would open the notebooks of the first one, with other
  // kernels. The layout is in the home directory, because a restarted session continues with it.
  const workspaces = `${home}/.local/share/atelier/jupyter/workspaces`
  const options = [
    `--${app}.sock_mode=0660`,
    `--${app}.base_url=${prefix}/`,
    `--${app}.allow_remote_access=True`,
    `--${app}.allow_root=True`,
    `--${app}.quit_button=False`,
    `--${app}.tornado_settings=${tornado}`,
    '--KernelManager.transport=ipc',
    ...(isClassic ? [] : QUIET_LAB),
    ...(dialect === 'lab' ? [`--LabApp.workspaces_dir=${workspaces}/${sessionId}`] : []),
    ...(ownTerminals ? [`--${app}.terminado_settings=${terminado}`] : []),
  ]
  return sessionScript('ides/jupyter/jupyter.sh', context, {
    ...kernelValues(context),
    ...firstPages(dialect, context),
    GIVEN_DIALECT: dialect,
    GIVEN_PROGRAM: program,
    GIVEN_SOCKET_OPTION: `--${app}.sock`,
    GIVEN_ROOT_OPTION: `--${app}.${isClassic ? 'notebook_dir' : 'root_dir'}`,
    GIVEN_PAGE_OPTION: `--${FIRST_PAGE[dialect]}.default_url`,
    GIVEN_OPTIONS: shellWords(options),
    GIVEN_OWN_TERMINALS: ownTerminals ? 'yes' : '',
    GIVEN_WORKSPACES: workspaces,
    GIVEN_KEEPS_OUTPUT: context.keepsOutput ? 'yes' : '',
    GIVEN_HISTORY_MIB: String(context.historyMib ?? 0),
  })
}

/** Returns the pages that show the home directory and the chosen folder. A folder outside the home directory has none. */
function firstPages(dialect: JupyterDialect, { sessionId, home, folder }: IdeContext): ShellValues {
  // If two tabs of a browser show the same workspace, JupyterLab gives the second one another layout. All sessions have the
  // same origin, so the name of the workspace must be unique.
  const path = dialect === 'lab' ? `/lab/workspaces/${sessionId}` : '/tree'
  const tree = dialect === 'lab' ? `${path}/tree/` : '/tree/'
  const below = folder?.startsWith(`${home}/`)
    ? folder.slice(home.length + 1).split('/')
    : undefined
  return {
    GIVEN_HOME_PAGE: path,
    GIVEN_FOLDER_PAGE: below ? `${tree}${below.map(encodeURIComponent).join('/')}` : '',
  }
}
