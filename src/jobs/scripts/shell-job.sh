# shellcheck shell=sh
# Runs a file with the interpreter in its first line. Without one, uses bash, or sh if there is no bash. Shells also run
# files that were saved on Windows.
. "$ATELIER_RUNTIME/jobs/scripts/job.sh"
. "$ATELIER_RUNTIME/jobs/scripts/first-line.sh"
. "$ATELIER_RUNTIME/jobs/scripts/hidden-copy.sh"

enter_job_environment "$text" any
record_programs python r
read_first_line "$text"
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
choose_file "$1"
shift

shell=$program options=$argument
if [ "${program##*/}" = env ]; then
  options=${options#-S }
  shell=${options%% *}
  options=${options#"$shell"}
fi
case "$options" in - | --) options= ;; esac
# An interactive bash reads ~/.bashrc before the prelude.
case "$windows:${options# }" in :-i* | :-[!-\ ]i*) shell= ;; esac
# A shell would take carriage returns for parts of the commands.
filter='cat'
if [ -n "$windows" ]; then filter="LC_ALL=C sed -e '1s/^$byte_order_mark//' -e 's/$carriage_return\$//'"; fi
# shellcheck disable=SC2016 # For the other shell.
prelude='{ eval "$ATELIER_PRELUDE"; } 2>/dev/null; '
print_for_bash() { printf %s "$prelude" && eval "$filter" <"$text"; }
# shellcheck disable=SC2016
if [ "$text" = "$file" ]; then source='"$0"'; else source=$text; fi

# Shells read their file piece by piece, so they always get a copy, under the name of the file.
# shellcheck disable=SC2016,SC2086 # The options are several words.
case "${shell##*/}" in
  bash)
    ATELIER_PRELUDE=$(cat "$ATELIER_RUNTIME/jobs/scripts/bash-prelude.sh")
    export ATELIER_PRELUDE ATELIER_BASH_ENV="${BASH_ENV:-}"
    unset BASH_ENV
    # Bash 5 can change $0, and so runs the copy as a script. With eval, traces and some exit codes differ.
    if "$shell" --norc -c 'BASH_ARGV0=a; [ "$0" = a ]' 2>/dev/null && hold_text print_for_bash; then
      run_file env BASH_SOURCE= "$shell" --noprofile $options "$text" "$file" "$@"
    fi
    run_file env BASH_SOURCE= "$shell" --noprofile $options -c "eval '$prelude'\"\$($filter <$source)\"" "$file" "$file" "$@"
    ;;
  sh | dash | ksh | zsh)
    # On some systems, sh is bash.
    name_source='unset BASH_SOURCE; [ -z "${BASH_VERSION:-}" ] || eval '\''BASH_SOURCE=("$0")'\'
    run_file env BASH_SOURCE= "$shell" $options -c "$name_source; eval \"exec 9<&-; \$($filter <$source)\"" "$file" "$@"
    ;;
esac
run_file "$program" ${argument:+"$argument"} "$file" "$@"
