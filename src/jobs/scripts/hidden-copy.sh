# shellcheck shell=sh
# If a job's file has changed, the job runs a hidden copy of the submitted text beside it. The copy needs a name of its own:
# workers read the script again by its name, and caches store results under it.
# shellcheck disable=SC2154

copy='' real_copy=''

# Prints a hidden name beside the file $1, with its ending. The random part $2 separates the tasks of an array.
hidden_name() {
  set -- "${1%/*}" "${1##*/}" "$ATELIER_WORKBENCH_JOB_ID-$2"
  case "$2" in ?*.*) printf %s "$1/.${2%.*}.$3.${2##*.}" ;; *) printf %s "$1/.$2.$3" ;; esac
}

# Writes the copy of the file $1. For a link it is a link too, because Python imports from the folder of the target.
write_copy() {
  (set -C && umask 077 && true >"$real_copy") || return 1
  # Some file systems have no modes.
  chmod 700 -- "$real_copy" 2>/dev/null || :
  cat -- "$text" >>"$real_copy" || return 1
  [ "$copy" = "$real_copy" ] || ln -s -- "$real_copy" "$copy" || return 1
  # uv finds the pinned versions of a script by its name.
  [ ! -f "$1.lock" ] || cp -- "$1.lock" "$copy.lock"
}

remove_copy() { [ -z "$copy" ] || rm -f -- "$copy" "$real_copy" "$copy.lock" 2>/dev/null || :; }

# Sets `file` to a file with the submitted text: the job's file $1, or else a new copy. The caller removes that copy.
choose_file() {
  file=$1
  require_untouched "$1"
  has_changed "$1" || return 0
  unique=$(cat /proc/sys/kernel/random/uuid)
  copy=$(hidden_name "$1" "${unique%%-*}")
  real_copy=$copy
  if [ -L "$1" ] && target=$(readlink -f -- "$1"); then real_copy=$(hidden_name "$target" "${unique%%-*}-target"); fi
  problem=$(write_copy "$1" 2>&1) ||
    give_up 126 "$1 has changed since the submission, and the job cannot write a copy of the submitted text beside it: ${problem##*: }. Run the job again to use the current file."
  warn "$1 has changed since the submission. This job runs the submitted text as $copy, with the files beside it as they are now."
  # shellcheck disable=SC2034 # For the caller.
  file=$copy
}

# Becomes the command in the arguments, and removes the copy at its end.
run_file() {
  atelier_remove_runtime
  if [ -z "$copy" ]; then become "$@"; fi
  if [ -n "${KUBERNETES_SERVICE_HOST:-}" ]; then wait_in_pod "$@"; fi
  # This process is no child of the command, which may wait for all its children. Batch jobs wait for its open output.
  (atelier_trap ''; { while kill -0 $$ 2>/dev/null; do sleep 0.2; done; remove_copy; } &)
  become "$@"
}

forward_signal() {
  kill "-$1" "$!" 2>/dev/null || :
  is_interrupted=yes
}

# Runs the command as a child, because the end of this process kills all others of a pod. Only this process gets its SIGTERM.
wait_in_pod() {
  (become "$@") &
  atelier_trap forward_signal numbered
  while :; do
    is_interrupted='' status=0
    wait "$!" || status=$?
    [ -n "$is_interrupted" ] || exit "$status"
  done
}

trap 'remove_copy; atelier_remove_runtime' EXIT
