import type { IdeContext } from '../ide.ts'
import { type ChosenVersions, isEnvironment } from './language-version.ts'
import { R_LIBRARY_BESIDE } from './r-lines.ts'
import { shellQuote, versionLines } from '../script-lines.ts'

// Shell lines that choose and enter the Python environment of a session or job. Code of users runs in an environment of
// theirs: the one they chose, that of their project, or a personal one that Atelier creates in their home.

/** More than a personal environment needs, so that a home directory is not full afterwards. */
const SPACE_MIB = 100

/**
 * The command `uv` of sessions and jobs. uv prefers an active environment to that of the folder, and the personal
 * environment is always active. Without this, packages for a project would go there.
 */
const UV = `#!/bin/sh
case "\${VIRTUAL_ENV:-}" in
  "$HOME"/.virtualenvs/python3* | "$ATELIER_DIRECTORY"/*)
    at=$PWD
    while [ -n "$at" ]; do
      if [ -d "$at/.venv" ]; then
        unset VIRTUAL_ENV
        break
      fi
      at=\${at%/*}
    done
    ;;
esac
exec "$ATELIER_DIRECTORY/uv" "$@"
`

/**
 * Functions for sh. They expect `home`, the home directory, and `kit`, the path of Jupyter's build that updates keep. The
 * build has a template of personal environments, and uv.
 */
const FUNCTIONS = `remembered=$home/.config/atelier/environments
find_remembered() {
  if [ ! -f "$remembered" ]; then return 1; fi
  while IFS='\t' read -r known environment; do
    if [ "$known" = "$1" ]; then return 0; fi
  done <"$remembered"
  return 1
}
remember() {
  lines=
  if [ -f "$remembered" ]; then
    while IFS='\t' read -r known other; do
      if [ "$known" != "$1" ]; then lines="$lines$known\t$other\n"; fi
    done <"$remembered"
  fi
  if [ -n "$2" ]; then lines="$lines$1\t$2\n"; fi
  mkdir -p -- "\${remembered%/*}" || return 1
  # A full disk must not cost the old file.
  if printf %s "$lines" >"$remembered.$$" && mv -f -- "$remembered.$$" "$remembered"; then return 0; fi
  rm -f -- "$remembered.$$"
  return 1
}
is_usable() {
  if [ ! -x "$environment/bin/python" ]; then return 1; fi
  if [ "$1" = any ]; then return 0; fi
  for library in "$environment"/lib/python3*; do
    if [ -d "$library/site-packages/ipykernel" ] || [ -d "$kit/environments/\${library##*/}" ]; then return 0; fi
  done
  tell "Jupyter cannot run the Python in $environment. To use it in notebooks, install ipykernel there."
  return 1
}
find_environment() {
  at=$1
  while :; do
    if find_remembered "$at" && is_usable "$2"; then return 0; fi
    for name in .venv .pixi/envs/default; do
      environment=$at/$name
      # In a shared folder, the environment of another account may be a trap.
      if [ -O "$environment" ] && is_usable "$2"; then return 0; fi
    done
    case "$at" in "$home"/*) at=\${at%/*} ;; *) break ;; esac
  done
  # The startup files of the user's login shell may activate an environment.
  for environment in "\${VIRTUAL_ENV:-/nonexistent}" "\${CONDA_PREFIX:-/nonexistent}"; do
    if is_usable "$2"; then return 0; fi
  done
  for template in "$kit"/environments/python3*; do environment=$home/.virtualenvs/\${template##*/}; done
  if [ -d "$template" ]; then return 0; fi
  # A host without Jupyter can still use an existing environment.
  for environment in "$home"/.virtualenvs/python3*; do
    if is_usable "$2"; then return 0; fi
  done
  environment=
}
# Returns whether there is a personal environment to create or to complete.
must_prepare() {
  name=\${environment##*/}
  template=$kit/environments/$name
  [ -n "$environment" ] && [ -d "$template" ] && { [ ! -x "$environment/bin/python" ] || [ -s "$environment/.preparing" ]; }
}
# Fails without enough space for the environment $1. Unlike df, it also notices quotas.
check_space() {
  place=\${1%/*}
  if [ ! -d "$place" ]; then place=\${place%/*}; fi
  reserved=$place/.atelier-space.$$
  reason=$(LC_ALL=C fallocate -l $((${SPACE_MIB} * 1048576)) "$reserved" 2>&1) || :
  rm -f -- "$reserved" 2>/dev/null || :
  case "$reason" in
    *'No space left'* | *quota*)
      echo "$place has less than ${SPACE_MIB} MiB of free space." >&2
      return 1
      ;;
  esac
}
begin_environment() {
  check_space "$1" || return 1
  if [ -x "$1/bin/python" ]; then return 0; fi
  # The last step is atomic, because several sessions may begin at the same time.
  mkdir -p -- "$1/lib/$name/site-packages" && echo preparing >"$1/.preparing" &&
    cp -p -- "$template/pyvenv.cfg" "$1/" && cp -R -p -- "$template/bin" "$1/.bin.$$" &&
    { mv -T -- "$1/.bin.$$" "$1/bin" 2>/dev/null || rm -rf -- "$1/.bin.$$"; }
}
fill_environment() {
  {
    flock 9 2>/dev/null || :
    if [ -s "$1/.preparing" ]; then
      set -- "$1" "$template/lib/$name/site-packages" "$1/lib/$name/site-packages"
      # pip comes first, so that users can install packages. The rest must not delay the start of the IDE.
      cp -R -p --remove-destination -- "$2"/pip* "$3/" &&
        nice -n 19 find "$2" -mindepth 1 -maxdepth 1 ! -name 'pip*' -exec cp -R -p --remove-destination -t "$3" -- {} + || return 1
    fi
    rm -f -- "$1/.preparing"
  } 9<>"$1/.preparing"
}
enter_environment() {
  if [ -d "$environment/conda-meta" ]; then
    unset VIRTUAL_ENV
    CONDA_PREFIX=$environment
    CONDA_DEFAULT_ENV=\${environment##*/}
    export CONDA_PREFIX CONDA_DEFAULT_ENV
  elif [ -f "$environment/pyvenv.cfg" ]; then
    VIRTUAL_ENV=$environment
    export VIRTUAL_ENV
  else
    # A Python of pyenv. uv then uses the first one in PATH.
    unset VIRTUAL_ENV CONDA_PREFIX
    UV_SYSTEM_PYTHON=1
    export UV_SYSTEM_PYTHON
  fi
  unset PYTHONHOME
  PATH=\${PATH:-/usr/local/bin:/usr/bin:/bin}
  if [ -n "\${ATELIER_DIRECTORY:-}" ]; then
    bin=$ATELIER_DIRECTORY/bin
    if [ ! -d "$bin" ]; then mkdir -p -- "$bin"; fi
    uv=$(command -v uv) || uv=$kit/venv/bin/uv
    if [ -x "$uv" ] && [ "$uv" != "$bin/uv" ]; then
      ln -sf -- "$uv" "$ATELIER_DIRECTORY/uv"
      printf %s ${shellQuote(UV)} >"$bin/uv"
      chmod 700 "$bin/uv"
    fi
    if [ ! -e "$environment/bin/pip" ]; then
      # uv creates environments without pip.
      for name in pip pip3; do printf '#!/bin/sh\\nexec uv pip "$@"\\n' >"$bin/$name"; done
      chmod 700 "$bin/pip" "$bin/pip3"
    fi
    case ":$PATH:" in *":$bin:"*) ;; *) PATH=$bin:$PATH ;; esac
  fi
  PATH=$environment/bin:$PATH
  export PATH
}`

/**
 * Creates a missing personal environment if the job's file $1 installs packages. Other jobs do not need one, and start
 * faster without it.
 */
const PREPARE_IF_USED = `if must_prepare; then
  if ! grep -qwE 'pip3?|uv' -- "$1"; then
    environment=
  elif ! problem=$({ begin_environment "$environment" && fill_environment "$environment"; } 2>&1); then
    tell "Cannot create your Python environment: \${problem%%
*}"
    environment=
  fi
fi`

/** Begins a missing personal environment, and completes it while the IDE or the kernel of a job starts. */
const PREPARE_BESIDE = `if must_prepare; then
  if ! problem=$(begin_environment "$environment" 2>&1); then
    tell "Atelier cannot create your Python environment: \${problem%%
*}"
    tell "A temporary one is used. Packages that you install are lost at the end."
    own=\${ATELIER_DIRECTORY:-/nonexistent}
    environment=$own/$name
    PIP_CACHE_DIR=$own/cache/pip
    UV_CACHE_DIR=$own/cache/uv
    export PIP_CACHE_DIR UV_CACHE_DIR
    begin_environment "$environment" || environment=
  fi
  if [ -n "$environment" ]; then
    (
      {
        problem=$(fill_environment "$environment" 2>&1) ||
          tell "Atelier cannot complete your Python environment $environment: \${problem%%
*}"
      } &
    )
  fi
fi`

/** Shows a message in the session's log, and at the start of each new terminal. */
const TELL_SESSION = `tell() { printf '%s\\n' "$1" | tee -a "$ATELIER_DIRECTORY/notice" >&2; }`

const TELL_JOB = `tell() { printf 'atelier: %s\\n' "$1" >&2; }`

/** What the environment of a session or job depends on. */
export type EnvironmentContext = Pick<IdeContext, 'versions' | 'kit'>

/** Returns the chosen versions without an environment of Python, which is entered instead. */
export function chosenPrograms({ python, r }: ChosenVersions): ChosenVersions {
  return { ...(python && !isEnvironment(python) && { python }), ...(r && { r }) }
}

/**
 * Returns shell lines that enter the environment of a session, for the folder `$folder` in the home directory `$home`.
 * With `kernel`, it must be able to run notebooks. Afterwards, `environment` is its path, or empty if there is none, and
 * ATELIER_PATH is what the lines have put before PATH.
 */
export function sessionEnvironment(
  { versions = {}, kit }: EnvironmentContext,
  { kernel }: { readonly kernel: boolean },
): readonly string[] {
  const find = [
    ...(versions.forget ? ['if [ -f "$remembered" ]; then remember "$folder" "" || :; fi'] : []),
    `find_environment "$folder" ${kernel ? 'kernel' : 'any'}`,
    PREPARE_BESIDE,
  ]
  const after = `remember "$folder" "$environment" 2>/dev/null || :\n${PREPARE_BESIDE}`
  return [
    'PATH=${PATH:-/usr/local/bin:/usr/bin:/bin}',
    'login=$PATH',
    ...versionLines(chosenPrograms(versions)),
    ...enter({ python: versions.python, kit, tell: TELL_SESSION, find, after }),
    'ATELIER_PATH=${PATH%"$login"}',
    'export PATH ATELIER_PATH',
    ...(kit === undefined ? [] : [R_LIBRARY_BESIDE]),
  ]
}

/**
 * Returns shell lines that enter the environment of a job with the file $1, for the current folder. With `kernel`, it must
 * be able to run notebooks. A job without an environment runs the Python in PATH.
 */
export function jobEnvironment(
  { versions = {}, kit }: EnvironmentContext,
  { kernel }: { readonly kernel: boolean },
): readonly string[] {
  const find = [
    `find_environment "$PWD" ${kernel ? 'kernel' : 'any'}`,
    kernel ? PREPARE_BESIDE : PREPARE_IF_USED,
  ]
  return [
    'home=${HOME:-/nonexistent}',
    ...enter({ python: versions.python, kit, tell: TELL_JOB, find }),
  ]
}

function enter(parts: {
  readonly python: ChosenVersions['python']
  readonly kit: string | undefined
  readonly tell: string
  readonly find: readonly string[]
  /** What follows if the environment was chosen. */
  readonly after?: string
}): readonly string[] {
  const { python, kit, tell, find, after = ':' } = parts
  // A container image names its own build.
  const start = [`kit=\${ATELIER_KIT:-${shellQuote(kit ?? '/nonexistent')}}`, 'environment=']
  const isProgram = python !== undefined && !isEnvironment(python)
  if (isProgram || (python ?? kit) === undefined) return start
  return [
    ...start,
    tell,
    FUNCTIONS,
    ...(python === undefined ? find : [`environment=${shellQuote(python.prefix)}`, after]),
    'if [ -n "$environment" ]; then enter_environment; fi',
  ]
}

/**
 * Writes `$ATELIER_DIRECTORY/enter` for interactive shells. They read it after their startup files, which may have reset
 * PATH.
 */
export const ENTER = `printf %s 'PATH=$ATELIER_PATH$PATH
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
' >"$ATELIER_DIRECTORY/enter"`

/** Writes `$ATELIER_DIRECTORY/bashrc`, with which a terminal reads the files of a login shell and then `enter`. */
export const BASH_RC = `printf %s 'if [ -r /etc/profile ]; then . /etc/profile; fi
for file in ~/.bash_profile ~/.bash_login ~/.profile; do
  if [ -r "$file" ]; then . "$file"; break; fi
done
unset file
. "$ATELIER_DIRECTORY/enter"
' >"$ATELIER_DIRECTORY/bashrc"`
