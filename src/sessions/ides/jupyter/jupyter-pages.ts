import { readFileSync } from 'node:fs'
import { withPageApi } from '../page-scripts.ts'
import { shellQuote } from '../script-lines.ts'

const EXTENSION = new URL('jupyter-extension.js', import.meta.url)

/** Describes the extension to JupyterLab. */
const MANIFEST = {
  name: 'atelier',
  version: '1.0.0',
  description: 'The way back to Atelier',
  jupyterlab: {
    extension: true,
    // The extension provides this service itself.
    disabledExtensions: ['@jupyterlab/hub-extension:connectionlost'],
    _build: { load: 'static/extension.js', extension: './extension' },
  },
}

/**
 * JupyterLab would write the session's secret into its pages. They do not need it, because the proxy adds it, and a page that
 * stays open during a restart would send the old one.
 */
const PAGE_CONFIG = { token: '' }

const PATHS = [
  'JUPYTER_CONFIG_PATH="$pages${JUPYTER_CONFIG_PATH:+:$JUPYTER_CONFIG_PATH}"',
  'JUPYTER_PATH="$pages${JUPYTER_PATH:+:$JUPYTER_PATH}"',
  'export JUPYTER_CONFIG_PATH JUPYTER_PATH',
]

let extension: string | undefined

/** Returns shell lines that set up the pages of JupyterLab 4 and Notebook 7: Atelier's menu, and no secret in them. */
export function pageLines(sessionId: string): readonly string[] {
  extension ??= readFileSync(EXTENSION, 'utf8')
  const script = `(() => {${withPageApi(sessionId, extension)}})()`
  return [
    'pages="$ATELIER_DIRECTORY/pages"',
    `printf %s ${shellQuote(JSON.stringify(PAGE_CONFIG))} >"$pages/labconfig/page_config.json"`,
    `printf %s ${shellQuote(JSON.stringify(MANIFEST))} >"$pages/labextensions/atelier/package.json"`,
    `printf %s ${shellQuote(script)} >"$pages/labextensions/atelier/static/extension.js"`,
    ...PATHS,
  ]
}

/** Runs in the pages of Notebook 6, which has other extensions than its successors. */
const CLASSIC_EXTENSION = `define(() => ({
  load_ipython_extension() {
    const link = document.createElement('a')
    link.href = '/'
    link.target = 'atelier-home'
    link.textContent = 'My Sessions'
    link.className = 'btn btn-default btn-sm navbar-btn pull-right'
    document.getElementById('header-container')?.append(link)
  },
}))
`

/** Returns shell lines that add a link to Atelier to the pages of Notebook 6. */
export function classicPageLines(): readonly string[] {
  const config = JSON.stringify({ load_extensions: { 'atelier/main': true } })
  return [
    'pages="$ATELIER_DIRECTORY/pages"',
    'mkdir -p -- "$pages/nbconfig" "$pages/nbextensions/atelier"',
    `printf %s ${shellQuote(config)} >"$pages/nbconfig/common.json"`,
    `printf %s ${shellQuote(CLASSIC_EXTENSION)} >"$pages/nbextensions/atelier/main.js"`,
    ...PATHS,
  ]
}

/**
 * Returns an option that gives each session its own layout of JupyterLab. Otherwise a second session would open the notebooks
 * of the first one, with other kernels. The layout is in the home directory, because a restarted session continues with it.
 */
export function workspaceOption(sessionId: string): string {
  return `"--LabApp.workspaces_dir=$home/.local/share/atelier/jupyter/workspaces/${sessionId}"`
}

/** If there are many layouts, removes those that were not used for months. */
export const OLD_WORKSPACES = `set -- "$home/.local/share/atelier/jupyter/workspaces"/*
if [ $# -gt 100 ]; then find "$@" -type f -mtime +90 -delete 2>/dev/null || :; fi`
