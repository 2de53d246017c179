# shellcheck shell=sh
# Finds the Python environment of a job whose user has chosen no Python. Jobs and their previews share this file.
# The caller includes required-environment.sh, python-environment.sh and known-environments.sh.
# shellcheck disable=SC2034,SC2154

# Set if the notebook, or the job's choice of a kernel, names `environment`.
is_named=

# Sets `environment` for the folder $1 and the notebook $2, which is empty for other jobs.
find_job_environment() {
  is_job=yes
  if [ -n "$2" ] && environment=$(print_kernel "$2" | { find_named_environment - && printf %s "$environment"; }); then
    is_named=yes
    return 0
  fi
  find_environment "$1"
  # The kernel of a colleague's project is not among the known ones.
  if [ -n "$2" ] && kernel_name "$environment" && print_kernel "$2" | grep -qF "\"$kernel\""; then is_named=yes; fi
}

# Sets `project_r` for the folder $1, to an empty text if that names no R.
find_folder_r() { find_project_r "$1" || :; }

# Reports the environments that the search has skipped.
report_skipped() {
  report_untrusted
  if [ -n "$passed_over" ] && ! needs_rebuild "$passed_over"; then
    tell "The environment $passed_over is not used, because it has no Python here or belongs to another account. Create it again."
  fi
}
