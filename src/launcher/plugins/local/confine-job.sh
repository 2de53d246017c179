# shellcheck shell=dash
# Applies the limits of a job and then replaces itself with the job's command, which is in the arguments. Runs in the
# job's directory, as the Launcher's account, after the PAM session has started, because logind moves the process that
# opens a session to another cgroup.

# Writing 0 moves the current process, which becomes the command. The job's leader stays outside, so that the job's
# limits cannot end it.
if [ -f unit-cgroups ]; then
  while read -r folder; do echo 0 2> /dev/null > "$folder/cgroup.procs"; done < unit-cgroups
fi
if [ -f tracking-cgroup ]; then
  read -r folder < tracking-cgroup && echo 0 2> /dev/null > "$folder/cgroup.procs"
fi
if [ -f cgroups ]; then
  while read -r folder; do echo 0 > "$folder/cgroup.procs" || exit 126; done < cgroups
fi
# If root sets the score, the account cannot lower it again. Some sandboxes refuse every change.
[ -z "${ATELIER_JOB_OOM_SCORE:-}" ] || echo "$ATELIER_JOB_OOM_SCORE" 2> /dev/null > /proc/self/oom_score_adj
unset ATELIER_JOB_OOM_SCORE
# Returns whether the limit $2 is lower than the current one, $1. PAM may have set a stricter limit for the account,
# which then stays.
lowers() { [ "$1" = unlimited ] || [ "$2" -lt "$1" ]; }
if [ -f limits ]; then
  while read -r what value; do
    case $what in
      data) ! lowers "$(ulimit -Hd)" "$value" || ulimit -d "$value" ;;
      nofile) ! lowers "$(ulimit -Hn)" "$value" || ulimit -n "$value" ;;
      # Set by prlimit, because the limit counts the account's processes and does not apply to root.
      nproc)
        present=$(prlimit --nproc --output=HARD --noheadings --raw) || exit 126
        ! lowers "$present" "$value" || set -- prlimit "--nproc=$value" "$@"
        ;;
      nice) set -- nice -n "$value" "$@" ;;
    esac || exit 126
  done < limits
fi
exec "$@"
