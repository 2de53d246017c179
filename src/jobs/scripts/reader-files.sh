# shellcheck shell=sh
# The files that a job names for its readers. The job records them at its start, so that the node later finds those which
# have changed. Times alone would not do, because the file server has its own clock, and `cp -p` keeps old times.

reader_record() { printf %s "$HOME/.local/state/atelier/job-files/$GIVEN_JOB"; }

remove_old_records() { find "$HOME/.local/state/atelier/job-files" -type f -mtime +60 -delete 2>/dev/null || :; }

# Prints the time, size and path of each file that matches the patterns in the arguments. The target of a link may be private.
print_matches() (
  IFS=
  for pattern; do
    case "$pattern" in \~/*) pattern=$HOME/${pattern#??} ;; esac
    for file in $pattern; do
      case "$file" in *'
'*) continue ;; esac
      if [ -f "$file" ] && [ ! -L "$file" ]; then printf '%s\0' "$file"; fi
    done
  done | xargs -0 -r stat -c '%Y %s %n' --
)
