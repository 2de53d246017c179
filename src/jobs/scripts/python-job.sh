# shellcheck shell=sh
# Runs a Python file with unbuffered output, with the chosen Python or that of the user's environment.
. ./job.sh

enter_job_environment "$text" any
record_programs python
# Python reads its file at once, so only an earlier change needs the copy.
if has_changed "$1"; then
  tell_of_change "$1"
  set -- -c "$GIVEN_RUN_PYTHON" "$@"
else
  exec 9<&-
fi
if [ -n "$GIVEN_PYTHON" ]; then
  [ -x "$GIVEN_PYTHON" ] || give_up 127 "$GIVEN_PYTHON_LABEL is not on this server: there is no $GIVEN_PYTHON"
  become "$GIVEN_PYTHON" -u "$@"
fi
for program in python3 python; do
  if command -v "$program" >/dev/null 2>&1; then become "$program" -u "$@"; fi
done
give_up 127 "There is no Python on this server: python3 and python is not in the path $PATH"
