# shellcheck shell=sh
# Runs a file with the interpreter in its first line. Without one, uses bash, or sh if there is no bash. Shells also run
# files that were saved on Windows.
. ./job.sh
. ./first-line.sh

enter_job_environment "$1" any
record_programs python r
read_first_line "$1"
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
# A shell would take carriage returns for parts of the commands, so it evaluates the text without them. BASH_SOURCE would
# then be empty. Bash lets a program set it only if its environment had a variable of that name.
case "$windows: ${program##*/} ${argument##*/} " in
  yes:*' sh '* | yes:*' bash '* | yes:*' dash '* | yes:*' ksh '* | yes:*' zsh '*)
    # shellcheck disable=SC2016 # For the other shell.
    name_source='unset BASH_SOURCE; [ -z "${BASH_VERSION:-}" ] || eval '\''BASH_SOURCE=("$0")'\'
    convert="LC_ALL=C sed -e '1s/^$byte_order_mark//' -e 's/$carriage_return\$//' <\"\$0\""
    become env BASH_SOURCE= "$program" ${argument:+"$argument"} -c "$name_source; eval \"\$($convert)\"" "$@"
    ;;
esac
become "$program" ${argument:+"$argument"} "$@"
