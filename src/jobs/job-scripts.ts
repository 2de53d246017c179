import { basename, dirname, join } from 'node:path'
import {
  chosenPrograms,
  type EnvironmentContext,
  jobEnvironment,
} from '../sessions/ides/environments/environment-lines.ts'
import type {
  ChosenVersions,
  LanguageVersion,
} from '../sessions/ides/environments/language-version.ts'
import type { Program } from '../sessions/ides/ide.ts'
import { R_KERNEL, R_OF_JOB } from '../sessions/ides/environments/r-lines.ts'
import {
  LOGIN_SHELL,
  moduleLines,
  shellQuote,
  versionLines,
} from '../sessions/ides/script-lines.ts'
import { KERNELS_VARIABLE, START_KERNEL } from '../sessions/ides/jupyter/start-kernel.ts'

// These sh scripts run the files of jobs: $1 is the file, followed by its arguments. They exit with
// the status of the program they run.

/**
 * Ends a job that cannot start, with a message and exit code 127 for a missing file or 126 for an
 * unusable one.
 */
const GIVE_UP = `give_up() { printf 'atelier: %s\\n' "$2" >&2; exit "$1"; }`

const CHECK_FILE = `[ -e "$1" ] || give_up 127 "There is no file $1 on this server, or you may not enter its folder."
[ ! -d "$1" ] || give_up 126 "$1 is a folder, not a file."
[ -r "$1" ] || give_up 126 "You may not read the file $1."`

/** Runs an R file with the chosen R, or the first one in PATH. */
export function rScript(context: EnvironmentContext): string {
  const r = context.versions?.r
  const program = r && { ...r, program: join(dirname(r.program), 'Rscript') }
  return script(context, `${CHECK_MARK}\n${R_OF_JOB}\n${runBy('R', program, ['Rscript'], '')}`)
}

/** Runs a Python file with unbuffered output, with the chosen Python or that of the user's environment. */
export function pythonScript(context: EnvironmentContext): string {
  return script(context, runBy('Python', context.versions?.python, ['python3', 'python'], ' -u'))
}

/**
 * Runs a file with the interpreter in its first line. Without one, uses bash, or sh if there is no
 * bash. Shells also run files that were saved on Windows.
 */
export function shellScript(context: EnvironmentContext): string {
  return script(context, BY_FIRST_LINE)
}

/**
 * Runs a notebook with the Python that runs Jupyter. `variable` contains the program that does it.
 * The kernel runs in the user's environment. The chosen Python and R replace the kernels that
 * notebooks name.
 */
export function notebookScript(
  { words, binDirectory }: Pick<Program, 'words' | 'binDirectory'>,
  context: EnvironmentContext,
  variable: string,
): string {
  const { versions = {} } = context
  const programs = chosenPrograms(versions)
  // An update may remove the build in `words` while the job waits.
  const jupyter = shellQuote(join(binDirectory ?? dirname(words[0]), basename(words[0])))
  const findPython =
    binDirectory === null
      ? `${firstLine(jupyter)}
python=\${program:-python3}`
      : `python=${shellQuote(join(binDirectory, 'python3'))}`
  return [
    START,
    `[ -x ${jupyter} ] || give_up 127 "Jupyter is not installed on this server: there is no "${jupyter}`,
    findPython,
    ...programLines(programs, versionLines(programs)),
    ...jobEnvironment(context, { kernel: true }),
    R_OF_JOB,
    ...kernelLine('PYTHON', versions.python, 'python3'),
    ...kernelLine('R', versions.r, 'R'),
    'if [ -n "$environment" ]; then ATELIER_KERNEL_DEFAULT=$environment/bin/python3; fi',
    `ATELIER_START_KERNEL=${shellQuote(START_KERNEL)}`,
    `ATELIER_R_KERNEL=${shellQuote(JSON.stringify(R_KERNEL))}`,
    `${KERNELS_VARIABLE}=$kit/environments`,
    `export ATELIER_START_KERNEL ATELIER_R_KERNEL ATELIER_KERNEL_DEFAULT ${KERNELS_VARIABLE}`,
    `exec "$python" -I -c ${shellQuote(`import os; exec(os.environ.pop("${variable}"))`)} "$1"`,
    '',
  ].join('\n')
}

const START = ['set -eu', GIVE_UP, CHECK_FILE, LOGIN_SHELL].join('\n')

function script(context: EnvironmentContext, run: string): string {
  const programs = chosenPrograms(context.versions ?? {})
  return [
    START,
    ...programLines(programs, [...moduleLines(programs), ...versionLines(programs)]),
    ...jobEnvironment(context, { kernel: false }),
    run,
    '',
  ].join('\n')
}

/**
 * Returns the lines that set up the chosen programs. If the job has no directory of its own, adding
 * their folders to PATH is the fallback.
 */
function programLines(programs: ChosenVersions, lines: readonly string[]): readonly string[] {
  const chosen = [programs.python, programs.r].filter((version) => version !== undefined)
  if (chosen.length === 0) return []
  const folders = chosen.map(({ program }) => `${shellQuote(dirname(program))}:`).join('')
  return [
    'if [ -n "${ATELIER_DIRECTORY:-}" ]; then',
    ...lines,
    'else',
    ...moduleLines(programs),
    `PATH=${folders}"\${PATH:-/usr/local/bin:/usr/bin:/bin}"`,
    'export PATH',
    'fi',
  ]
}

function runBy(
  language: string,
  chosen: Pick<LanguageVersion, 'program' | 'label'> | undefined,
  names: readonly string[],
  flags: string,
): string {
  if (chosen !== undefined) {
    const program = shellQuote(chosen.program)
    return `[ -x ${program} ] || give_up 127 ${shellQuote(`${chosen.label} is not on this server: there is no ${chosen.program}`)}
exec ${program}${flags} "$@"`
  }
  return `for program in ${names.join(' ')}; do
  if command -v "$program" >/dev/null 2>&1; then exec "$program"${flags} "$@"; fi
done
give_up 127 "There is no ${language} on this server: ${names.join(' and ')} is not in the path $PATH"`
}

/** Looks the program up in PATH, where the session's own wrapper loads its module. */
function kernelLine(
  language: string,
  chosen: LanguageVersion | undefined,
  name: string,
): readonly string[] {
  if (chosen === undefined) return []
  return [
    `ATELIER_KERNEL_${language}=$(command -v ${name}) || give_up 127 ${shellQuote(`${chosen.label} is not on this server.`)}`,
    `export ATELIER_KERNEL_${language}`,
  ]
}

/** Editors on Windows write it at the beginning of a file. */
const MARK = '\uFEFF'

const CHECK_MARK = `line=
IFS= read -r line <"$1" || :
case "$line" in
  '${MARK}'*) give_up 126 "$1 begins with a byte-order mark, which R cannot read. Save it as UTF-8 without BOM, or run: sed -i '1s/^\\xEF\\xBB\\xBF//' '$1'" ;;
esac`

/**
 * Parses the first line of a file into `program` (empty if there is none) and its single
 * `argument`. Sets `windows` if the file was saved on Windows.
 */
function firstLine(file: string): string {
  return `program= argument= line= windows=
IFS= read -r line <${file} || :
case "$line" in '${MARK}'* | *'\r') windows=yes ;; esac
line=\${line#'${MARK}'}
case "$line" in
  '#!'*)
    line=\${line#??}
    line=\${line#"\${line%%[![:blank:]]*}"}
    line=\${line%"\${line##*[![:space:]]}"}
    program=\${line%%[[:blank:]]*}
    argument=\${line#"$program"}
    argument=\${argument#"\${argument%%[![:blank:]]*}"}
    ;;
esac`
}

/**
 * Redirections that empty the job's own output, because it is a regular file: `> /dev/stderr`. A path in quotes belongs
 * to an awk program, which does not open it.
 */
const EMPTIES_OUTPUT = String.raw`(^|[^<>])>\|?([[:blank:]]*/dev/(std(err|out)|fd/[12]))`
const TEE_EMPTIES_OUTPUT = String.raw`(^|[^[:alnum:]_.-])tee([[:blank:]]+/dev/std(err|out))`

/** Commands of sed for all scripts that a shell reads with `eval`, where BASH_SOURCE is empty. */
const EDITS = [
  `s#${EMPTIES_OUTPUT}#\\1>>\\2#g`,
  `s#${TEE_EMPTIES_OUTPUT}#\\1tee -a\\2#g`,
  String.raw`s/\$\{BASH_SOURCE(\[0\]|\[-1\])?([^[[:alnum:]_])/$\{0\2/g`,
  String.raw`s/\$BASH_SOURCE/$0/g`,
]

/** Returns a command for the shell that runs the file $0 with these changes, but does not change the file itself. */
function runEdited(edits: readonly string[]): string {
  const words = edits.map((edit) => `-e ${shellQuote(edit)}`).join(' ')
  return shellQuote(`eval "$(LC_ALL=C sed -E ${words} <"$0")"`)
}

/** A shell would take carriage returns for parts of the commands. */
const RUN_WITHOUT_RETURNS = runEdited([`1s/^${MARK}//`, 's/\r$//', ...EDITS])
const RUN_APPENDING = runEdited(EDITS)

const BY_FIRST_LINE = `${firstLine('"$1"')}
if [ -n "$program" ]; then
  case "$program" in
    /*) [ -x "$program" ] || give_up 127 "The first line of $1 names $program, which is not on this server." ;;
  esac
else
  for program in bash sh ''; do
    if command -v "$program" >/dev/null 2>&1; then break; fi
  done
  [ -n "$program" ] || give_up 127 "There is no shell on this server: bash and sh are not in the path $PATH"
fi
case " \${program##*/} \${argument##*/} " in
  *' sh '* | *' bash '* | *' dash '* | *' ksh '* | *' zsh '*)
    if [ -n "$windows" ]; then
      set -- -c ${RUN_WITHOUT_RETURNS} "$@"
    elif LC_ALL=C grep -EIqs -e ${shellQuote(EMPTIES_OUTPUT)} -e ${shellQuote(TEE_EMPTIES_OUTPUT)} "$1"; then
      set -- -c ${RUN_APPENDING} "$@"
    fi
    ;;
esac
exec "$program" \${argument:+"$argument"} "$@"`
