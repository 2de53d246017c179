import { dirname, join } from 'node:path'
import type { IdeContext, OwnProgram } from './ide.ts'
import type { ChosenVersions, LanguageVersion } from './environments/language-version.ts'

/** Quotes any text as a single word for a POSIX shell. */
export function shellQuote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}

/** Shell lines that set $SHELL to a usable shell, because service accounts do not have one. */
export const LOGIN_SHELL = [
  'case "${SHELL:-}" in',
  "  '' | */nologin | */false) SHELL=/bin/bash ;;",
  'esac',
  'export SHELL',
].join('\n')

/**
 * Returns shell lines that set `home`, and `folder` to the folder that the IDE opens. If that folder does not exist, it
 * is the home directory.
 */
export function folderLines({
  home,
  folder,
}: Pick<IdeContext, 'home' | 'folder'>): readonly string[] {
  const lines = [`home=${shellQuote(home)}`]
  if (folder === undefined || folder === null || folder === home) return [...lines, 'folder=$home']
  return [
    ...lines,
    `folder=${shellQuote(folder)}`,
    'if [ ! -d "$folder" ]; then',
    '  echo "The folder $folder does not exist, or you cannot access it. Opening the home directory instead." >&2',
    '  folder=$home',
    'fi',
  ]
}

/**
 * Exports `atelier` as a bash function, which bash passes to all child processes. Login shells reset PATH and would not
 * find the command otherwise. The terminals of Jupyter and tmux are login shells.
 */
const FUNCTION = `BASH_FUNC_atelier%%=() { "$ATELIER_DIRECTORY/bin/atelier" "$@"; }`

/** Returns the paths of Node and of Atelier's entry file as words for a shell. */
export function programWords({
  node,
  script,
}: OwnProgram): readonly [node: string, script: string] {
  const word = (path: string) => (path.startsWith('$') ? `"${path}"` : shellQuote(path))
  return [word(node), word(script)]
}

/** Returns shell lines that make `atelier` a command in the session. */
export function ownProgramLines(program: OwnProgram | undefined): readonly string[] {
  if (program === undefined) return []
  const [node, script] = programWords(program)
  const file = `#!/bin/sh
if [ ! -x ${node} ] || [ ! -r ${script} ]; then
  echo "atelier: Your account cannot run this program. An administrator must give all accounts read access to "${script}" and execute access to "${node}. >&2
  exit 1
fi
# The user's options for Node are not for this program: VS Code sets them to debug programs in its terminals.
unset NODE_OPTIONS
export ATELIER_COMMAND=atelier
exec ${node} ${script} "$@"
`
  return [
    'if [ ! -d "$ATELIER_DIRECTORY/bin" ]; then mkdir -p -- "$ATELIER_DIRECTORY/bin"; fi',
    `printf %s ${shellQuote(file)} >"$ATELIER_DIRECTORY/bin/atelier"`,
    'chmod 700 "$ATELIER_DIRECTORY/bin/atelier"',
    'case ":${PATH:-}:" in',
    '  *":$ATELIER_DIRECTORY/bin:"*) ;;',
    '  *) PATH="$ATELIER_DIRECTORY/bin:${PATH:-/usr/local/bin:/usr/bin:/bin}" ;;',
    'esac',
    'export PATH',
  ]
}

/** Returns the prefix for a program that must pass the command `atelier` to login shells. */
export function withOwnProgram(program: OwnProgram | undefined): string {
  return program === undefined ? '' : `env ${shellQuote(FUNCTION)} `
}

/** Shell lines that define `load_module`, which fails if modules are not available or this one does not exist. */
export const LOAD_MODULE = `load_module() {
  for init in "\${MODULESHOME:-}/init/sh" /etc/profile.d/modules.sh /etc/profile.d/lmod.sh \\
    /usr/share/modules/init/sh /usr/share/lmod/lmod/init/sh; do
    if command -v module >/dev/null 2>&1; then break; fi
    if [ -r "$init" ]; then . "$init"; fi
  done
  module load "$1" >&2
}`

const SYSTEM_FOLDERS = new Set(['/usr/local/bin', '/usr/bin', '/bin'])

/**
 * Returns shell lines that make `python3`, `pip`, `R` and `Rscript` the chosen versions, for the IDE and its child
 * processes. They are scripts instead of links, because a linked Python would not find its virtual environment.
 */
export function versionLines({ python, r }: ChosenVersions): readonly string[] {
  if (python === undefined && r === undefined) return []
  const commands: [name: string, text: string][] = []
  if (python !== undefined) {
    const program = shellQuote(python.program)
    for (const name of ['python', 'python3']) commands.push([name, `exec ${program} "$@"`])
    for (const name of ['pip', 'pip3']) commands.push([name, `exec ${program} -m pip "$@"`])
  }
  if (r !== undefined) {
    const rscript = shellQuote(join(dirname(r.program), 'Rscript'))
    commands.push(['R', `exec ${shellQuote(r.program)} "$@"`], ['Rscript', `exec ${rscript} "$@"`])
  }
  const chosen = [python, r].filter((version) => version !== undefined)
  const folders = chosen.map(({ program }) => dirname(program))
  const own = [...new Set(folders)].filter((folder) => !SYSTEM_FOLDERS.has(folder))
  return [
    'mkdir -p -- "$ATELIER_DIRECTORY/bin"',
    ...commands.map(([name, text]) => commandFile(name, text, name.startsWith('R') ? r : python)),
    'chmod 700 "$ATELIER_DIRECTORY"/bin/*',
    `PATH="$ATELIER_DIRECTORY/bin":${own.map((folder) => `${shellQuote(folder)}:`).join('')}"\${PATH:-/usr/local/bin:/usr/bin:/bin}"`,
    'export PATH',
    ...(python === undefined ? [] : environmentOf(python)),
  ]
}

/** Returns shell lines that load the modules of the chosen versions, for an IDE that does not run in Python itself. */
export function moduleLines({ python, r }: ChosenVersions): readonly string[] {
  const modules = [python, r].filter((version) => version?.source === 'module')
  if (modules.length === 0) return []
  return [
    LOAD_MODULE,
    // The site's own module scripts may use unset variables.
    'set +u',
    ...modules.map((version) => `load_module ${shellQuote(version?.name ?? '')} || exit 1`),
    'set -u',
  ]
}

function commandFile(name: string, text: string, version: LanguageVersion | undefined): string {
  const load =
    version?.source === 'module' ? `${LOAD_MODULE}\nload_module ${shellQuote(version.name)}\n` : ''
  const file = `#!/bin/sh\n${load}${text}\n`
  return `printf %s ${shellQuote(file)} >"$ATELIER_DIRECTORY/bin/${name}"`
}

function environmentOf({ source, prefix, name }: LanguageVersion): readonly string[] {
  const unset = 'unset PYTHONHOME'
  if (source === 'venv') return [unset, `export VIRTUAL_ENV=${shellQuote(prefix)}`]
  if (source !== 'conda') return [unset]
  return [
    unset,
    `export CONDA_PREFIX=${shellQuote(prefix)}`,
    `export CONDA_DEFAULT_ENV=${shellQuote(name)}`,
  ]
}

/** Matches the path of a build of any Atelier, in a command's first line or in JSON. */
const BUILD = String.raw`/[^"#!:]*/\.(jupyter|vscode|rstudio)-[[:alnum:]]{6}/`

/**
 * Returns shell lines that repair the user's commands and kernels if they name a removed build in the IDEs' folder
 * `directory`. They then name the current build by the path that updates keep. If a repair fails, the file stays unchanged.
 */
export function repairHome(directory: string): string {
  return `if [ -d "$HOME/.local/bin" ] || [ -d "$HOME/.local/share/jupyter/kernels" ]; then (
  ides=${shellQuote(directory)}
  find -H "$HOME/.local/bin" "$HOME/.local/share/jupyter/kernels" -maxdepth 2 -type f -size -64k \\
    -exec grep -IlE '${BUILD}' {} + |
  while IFS= read -r file; do
    grep -oE '${BUILD}' "$file" | sort -u |
    while IFS= read -r build; do
      name=\${build%/}
      name=\${name##*/}
      family=\${name#.}
      family=\${family%-*}
      if [ ! -e "$build" ] && [ "\${build%"$name/"}" -ef "$ides" ] && [ -e "$ides/$family" ] &&
        sed -i "s#/[.]\${name#.}/#/$family/#g" "$file"; then
        echo "Atelier repaired $file, which named a removed version of an IDE: $build" >&3
      fi
    done
  done
) 3>&2 2>/dev/null </dev/null; fi
`
}
