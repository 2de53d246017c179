# shellcheck shell=sh
# Gives this shell the files of `#SBATCH --input`, `--output` and `--error`. The job's program writes to the files itself, as with
# sbatch, and tail(1) copies them to the job's own output. The caller includes messages.sh and signals.sh.

# Prints the file name for the pattern $1 of sbatch.
file_name() (
  rest=$1
  case "$rest" in *\\*) printf %s "$rest" | tr -d "\\\\"; exit ;; esac
  while [ "${rest#*%}" != "$rest" ]; do
    printf %s "${rest%%\%*}"
    rest=${rest#*%}
    width=${rest%%[!0-9]*}
    rest=${rest#"$width"}
    letter=${rest%"${rest#?}"}
    rest=${rest#?}
    digits=${width:-1}
    [ "$digits" -le 10 ] || digits=10
    case "$letter" in
      j | J) printf "%0${digits}d" "$SLURM_JOB_ID" ;;
      A) printf "%0${digits}d" "${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}" ;;
      # The default is Slurm's number for a job that is no array.
      a) printf "%0${digits}d" "${SLURM_ARRAY_TASK_ID:-4294967294}" ;;
      n | t) printf "%0${digits}d" 0 ;;
      s) printf batch ;;
      N) printf %s "$(uname -n | cut -d. -f1)" ;;
      u) printf %s "$SLURM_JOB_USER" ;;
      x) printf %s "$SLURM_JOB_NAME" ;;
      %) printf %% ;;
      *) printf %%%s "$width$letter" ;;
    esac
  done
  printf %s "$rest"
)

# Creates or empties the file $1, and copies what is added to it to standard output until the command has ended. tail is no
# child of the command, which may wait for all its children.
follow() {
  case "$1" in /dev/std* | /dev/fd/* | /proc/*) return ;; esac
  { mkdir -p -- "$(dirname -- "$1")" && true >>"$1"; } 2>/dev/null || return
  [ -f "$1" ] || return 0
  [ -n "$GIVEN_APPEND" ] || true >"$1"
  ATELIER_FROM=$(($(wc -c <"$1") + 1))
  (atelier_trap ''; tail -f -s 0.2 --pid=$$ -c "+$ATELIER_FROM" -- "$1" 2>/dev/null &)
}

ATELIER_INPUT=$(file_name "$GIVEN_INPUT")
ATELIER_OUTPUT=$(file_name "$GIVEN_OUTPUT")
ATELIER_ERROR=$(file_name "${GIVEN_ERROR:-$GIVEN_OUTPUT}")
[ -z "$ATELIER_INPUT" ] || [ -r "$ATELIER_INPUT" ] || give_up 126 "Cannot read $ATELIER_INPUT, the file of #SBATCH --input."

if [ -n "$ATELIER_OUTPUT" ]; then
  follow "$ATELIER_OUTPUT" || give_up 126 "Cannot write $ATELIER_OUTPUT, the file of #SBATCH --output."
fi
if [ "$ATELIER_ERROR" != "$ATELIER_OUTPUT" ]; then
  follow "$ATELIER_ERROR" >&2 || give_up 126 "Cannot write $ATELIER_ERROR, the file of #SBATCH --error."
fi

[ -z "$ATELIER_INPUT" ] || exec <"$ATELIER_INPUT"
[ -z "$ATELIER_OUTPUT" ] || exec >>"$ATELIER_OUTPUT"
[ -z "$ATELIER_ERROR" ] || exec 2>>"$ATELIER_ERROR"
