import { readFileSync } from 'node:fs'
import { withPageApi } from '../page-scripts.ts'
import { shellQuote } from '../script-lines.ts'

const EXTENSION = new URL('vscode-extension.js', import.meta.url)

const MANIFEST = {
  name: 'atelier',
  displayName: 'Atelier',
  publisher: 'atelier',
  version: '1.0.0',
  engines: { vscode: '*' },
  browser: './extension.js',
  activationEvents: ['onStartupFinished'],
  contributes: {
    commands: [
      { command: 'atelier.home', title: 'My Sessions', category: 'Atelier' },
      { command: 'atelier.keep', title: 'Keep This Session for 8 Hours', category: 'Atelier' },
    ],
  },
}

/** The settings of users who have none yet. Without them, VS Code begins with an empty side bar for chats. */
const FIRST_SETTINGS = `{
  "workbench.secondarySideBar.defaultVisibility": "hidden"
}
`

let extension: string | undefined

/**
 * Returns shell lines that add Atelier's extension to those that come with code-server, in a folder of links, and set `$@` to
 * the option that names the folder. `program` is the command line of code-server.
 */
export function pageLines(program: readonly string[], sessionId: string): readonly string[] {
  extension ??= readFileSync(EXTENSION, 'utf8')
  const entry = shellQuote(program.at(-1) ?? '')
  const script = withPageApi(sessionId, extension)
  return [
    `entry=$(readlink -f -- "$(command -v ${entry} || printf %s ${entry})") || entry=`,
    'set --',
    'for own in "${entry%/*}/../lib/vscode/extensions" "${entry%/*}/../../lib/vscode/extensions"; do',
    '  if [ -d "$own" ]; then',
    '    ln -s -- "$own"/* "$data/extensions/"',
    `    printf %s ${shellQuote(JSON.stringify(MANIFEST))} >"$data/extensions/atelier/package.json"`,
    `    printf %s ${shellQuote(script)} >"$data/extensions/atelier/extension.js"`,
    '    set -- --builtin-extensions-dir "$data/extensions"',
    '    break',
    '  fi',
    'done',
    'if [ ! -e "$shared/User/settings.json" ]; then',
    `  printf %s ${shellQuote(FIRST_SETTINGS)} >"$shared/User/settings.json" || :`,
    'fi',
  ]
}
