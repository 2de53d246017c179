import { FOLDER_MARK, HOME, RSERVER_MARK, VERSION_MARK } from './language-version.ts'
import { LOAD_MODULE, shellQuote } from '../script-lines.ts'

/** More places with versions of Python or R, in addition to the standard ones. */
export interface LanguagePlaces {
  /**
   * Programs, virtual environments, conda environments, or other folders that contain `bin`. A path begins with a
   * slash, or with `~/` for the home directory of the session's account. `*` matches any name.
   */
  readonly paths: readonly string[]
  /** Environment modules, as `module load` accepts them. */
  readonly modules: readonly string[]
}

/** Where to search for versions. */
export interface VersionPlaces {
  /** Jupyter's build, which lends ipykernel to environments; see `IdeContext.kit`. */
  readonly kit?: string
  /** RStudio's build, by the path that updates keep. Its default R counts as a version. */
  readonly rstudio?: string
  readonly python: LanguagePlaces
  readonly r: LanguagePlaces
}

/** How many seconds a program may take to print its version. */
const PATIENCE = 10

/** Like pip, this looks for a file with which a distribution reserves its Python for its own package manager. */
const PYTHON_QUESTION = `import os, sys, sysconfig, importlib.util as u
managed = sys.prefix == sys.base_prefix and os.path.exists(sysconfig.get_path("stdlib") + "/EXTERNALLY-MANAGED")
print("%d.%d.%d" % sys.version_info[:3], sys.prefix, int(u.find_spec("ipykernel") is not None), *["managed"] * managed, sep="\\t")`

/**
 * Returns a script that prints a line for each Python and R that the current account can run. `opt` is the folder with
 * versions side by side, such as /opt/python/3.12.1 and /opt/R/4.4.1.
 */
export function versionsScript({ kit, rstudio, python, r }: VersionPlaces, opt = '/opt'): string {
  return [
    LOAD_MODULE,
    `kit=${shellQuote(kit ?? '/nonexistent')}`,
    ASK,
    HOME_ENVIRONMENTS,
    `found_in_path python3 ask_python`,
    `for folder in ${shellQuote(opt)}/python/*; do ask_python opt "$folder" "$folder/bin/python3"; done`,
    'for folder in "${PYENV_ROOT:-$HOME/.pyenv}"/versions/*; do',
    '  ask_python pyenv "${folder##*/}" "$folder/bin/python3"',
    'done',
    ...python.paths.map((path) => `for place in ${glob(path)}; do ask_place python "$place"; done`),
    ...python.modules.map((name) => `ask_module python ${shellQuote(name)}`),
    'found_in_path R ask_r',
    `for folder in ${shellQuote(opt)}/R/*; do ask_r opt "$folder" "$folder/bin/R"; done`,
    ...r.paths.map((path) => `for place in ${glob(path)}; do ask_place r "$place"; done`),
    ...r.modules.map((name) => `ask_module r ${shellQuote(name)}`),
    ...(rstudio === undefined ? [] : [`rstudio=${shellQuote(rstudio)}`, R_OF_RSTUDIO]),
    'exit 0',
    '',
  ].join('\n')
}

function glob(path: string): string {
  const home = path.startsWith('~/')
  const words = (home ? path.slice(1) : path).split('*').map(shellQuote)
  return `${home ? '"$HOME"' : ''}${words.join('*')}`
}

const ASK = `tell() {
  case "$2$3$4" in *[[:cntrl:]]*) return 0 ;; esac
  printf '${VERSION_MARK}\\t%s\\t%s\\t%s\\t%s\\t%s\\n' "$1" "$2" "$3" "$4" "$5"
}
ask_python() {
  if [ ! -x "$3" ] || [ -d "$3" ]; then return 0; fi
  reported=$(timeout ${PATIENCE} "$3" -c ${shellQuote(PYTHON_QUESTION)} 2>/dev/null </dev/null) || return 0
  case "$1 $reported" in
    venv*0 | conda*0)
      short=\${reported%%\t*}
      if [ -d "$kit/environments/python\${short%.*}" ]; then reported=\${reported%0}1; fi
      ;;
  esac
  tell python "$1" "$2" "$3" "$reported"
}
ask_r() {
  if [ ! -x "$3" ] || [ -d "$3" ]; then return 0; fi
  reported=$(timeout ${PATIENCE} "$3" --version 2>/dev/null </dev/null | sed -n 's/^R version \\([0-9.]*\\).*/\\1/p')
  home=$(timeout ${PATIENCE} "$3" RHOME 2>/dev/null </dev/null) || return 0
  linking=static
  if [ -e "$home/lib/libR.so" ]; then linking=shared; fi
  tell r "$1" "$2" "$3" "$(printf '%s\\t%s\\t1\\t%s' "$reported" "$home" "$linking")"
}
found_in_path() {
  saved=$IFS
  IFS=:
  for folder in $PATH; do
    IFS=$saved
    case "$folder" in /*) "$2" path "$folder" "$folder/$1" ;; esac
    for program in "$folder/$1".[0-9] "$folder/$1".[0-9][0-9]; do "$2" path "$folder" "$program"; done
  done
  IFS=$saved
}
ask_place() {
  source=other
  if [ -f "$2/pyvenv.cfg" ]; then source=venv; elif [ -d "$2/conda-meta" ]; then source=conda; fi
  name=$2
  if [ "$source" != other ]; then name=\${2##*/}; fi
  program=$2
  if [ -d "$2" ]; then
    if [ "$1" = python ]; then program=$2/bin/python3; else program=$2/bin/R; fi
  fi
  "ask_$1" "$source" "$name" "$program"
}
ask_module() {
  (
    load_module "$2" || exit 0
    if [ "$1" = python ]; then program=$(command -v python3); else program=$(command -v R); fi
    "ask_$1" module "$2" "$program"
  )
}`

/** Finds the Rs of RStudio's build, and notes whether RStudio Server is at its standard place. */
const R_OF_RSTUDIO = `ask_r other 'installed with RStudio' "$rstudio/r/bin/R"
program=$(readlink -- "$rstudio/default-r")
case "$program" in /*) ask_r other "\${program%/*}" "$program" ;; esac
if [ -x /usr/lib/rstudio-server/bin/rserver ]; then echo ${RSERVER_MARK}; fi`

/** How many seconds a search through the home directory may take. */
const SEARCH_SECONDS = 5

/**
 * Finds the environments in the home directory, and those that conda has noted. It reads their descriptions, because
 * starting each Python would take too long. It skips the builds of RStudio, whose real paths do not survive updates.
 */
const HOME_ENVIRONMENTS = `version_in_records() {
  version=
  for record in "$1"/conda-meta/"$2"-[0-9]*.json; do version=\${record##*/"$2"-}; done
  version=\${version%%-*}
}
read_environment() {
  name=\${1##*/}
  project=\${1%/*}
  source=conda
  if [ -f "$1/pyvenv.cfg" ]; then source=venv; fi
  case "$1" in
    "$HOME"/.virtualenvs/python3*) source=personal ;;
    "$HOME"/.venv) ;;
    */.venv | */venv) name=\${project##*/} ;;
    */.pixi/envs/*)
      source=pixi
      project=\${1%/.pixi/*}
      if [ "$name" = default ]; then name=\${project##*/}; else name=\${project##*/}/$name; fi
      ;;
  esac
  if [ -x "$1/bin/python3" ]; then
    if [ -f "$1/pyvenv.cfg" ]; then
      version=$(sed -nE 's/^version(_info)? *= *([0-9]+[.][0-9]+[.][0-9]+).*/\\2/p' "$1/pyvenv.cfg" | head -n 1)
    else
      version_in_records "$1" python
    fi
    for library in "$1"/lib/python3*; do short=\${library##*/}; done
    kernel=0
    if [ -d "$library/site-packages/ipykernel" ] || [ -d "$kit/environments/$short" ]; then kernel=1; fi
    tell python "$source" "$name" "$1/bin/python3" "$(printf '%s\\t%s\\t%s' "$version" "$1" "$kernel")"
  fi
  if [ -x "$1/bin/R" ]; then
    version_in_records "$1" r-base
    tell r "$source" "$name" "$1/bin/R" "$(printf '%s\\t%s\\t1' "$version" "$1/lib/R")"
  fi
}
{
  timeout ${SEARCH_SECONDS} find "$HOME" -maxdepth 5 \
    '(' -name node_modules -o -name site-packages -o -name pkgs -o -name .cache -o -name .git -o -name '.rstudio-??????' ')' -prune \
    -o '(' -name pyvenv.cfg -o -name conda-meta ')' -print
  for mark in "$HOME"/.cache/pypoetry/virtualenvs/*/pyvenv.cfg; do printf '%s\n' "$mark"; done
  if [ -f "$HOME/.conda/environments.txt" ]; then sed 's,$,/conda-meta,' "$HOME/.conda/environments.txt"; fi
} 2>/dev/null | sort -u | head -n 200 | while IFS= read -r mark; do read_environment "\${mark%/*}"; done
if [ -f "$HOME/.config/atelier/environments" ]; then
  while IFS='\t' read -r folder environment; do
    if [ "$folder" = "$HOME" ]; then folder='${HOME}'; fi
    printf '${FOLDER_MARK}\t%s\t%s\n' "$folder" "$environment"
  done <"$HOME/.config/atelier/environments"
fi`
