# shellcheck shell=sh
# Points the search paths at lasting copies of Atelier's commands. The caller defines `tell`.
. "$ATELIER_RUNTIME/ides/environments/lasting-copy.sh"

# Replaces the folder $2 with $3 in the search path with the name $1.
replace_in_path() {
  eval "entries=:\${$1:-}:"
  while [ "${entries#*":$2:"}" != "$entries" ]; do
    entries=${entries%%":$2:"*}:$3:${entries#*":$2:"}
    eval "$1=\${entries#:}; $1=\${$1%:}"
  done
}

# Replaces the private folder $1 with its lasting copy, and sets `lasting` to the folder that is then in use.
use_lasting_copy() {
  lasting=$1
  case ":$PATH:" in *":$1:"*) ;; *) return 0 ;; esac
  # The commands of a container work only inside it.
  if [ -n "${ATELIER_HOST_ROOT:-}" ]; then return 0; fi
  if lasting=$(atelier_lasting_copy "$1"); then
    for name in PATH ATELIER_PATH PYTHONPATH; do replace_in_path "$name" "$1" "$lasting"; done
    return 0
  fi
  lasting=$1
  if { [ -e "$1/R" ] || [ -e "$1/python3" ]; } && command -v sbatch >/dev/null; then
    tell "Jobs that you submit here with sbatch may run another R or Python, because Atelier cannot keep programs in ~/.local/share/atelier/commands."
  fi
}

# Uses lasting copies of all commands. ATELIER_COMMANDS is then the folder of the command `atelier`.
use_lasting_commands() {
  [ -n "${ATELIER_DIRECTORY:-}" ] || return 0
  use_lasting_copy "$ATELIER_DIRECTORY/pip"
  use_lasting_copy "$ATELIER_DIRECTORY/bin"
  export ATELIER_COMMANDS="$lasting"
}
