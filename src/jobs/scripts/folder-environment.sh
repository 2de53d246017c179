# shellcheck shell=sh
# Finds the Python environment of a job whose user has chosen no Python. Jobs and their previews share this file.
# shellcheck disable=SC2034,SC2154
. ../../environments/python/python-environment.sh
. ../../environments/python/known-environments.sh

# Set if the notebook, or the job's choice of a kernel, names `environment`.
is_named=

# Prints a text that has the name of the kernel as the notebook $1 has it.
print_kernel() {
  if [ -n "$GIVEN_KERNEL" ]; then printf '{"name": "%s"}\n' "$GIVEN_KERNEL"; else cat -- "$1" 2>/dev/null; fi
}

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

# Warns of the environments that the search has skipped.
report_skipped() {
  report_untrusted
  if [ -n "$passed_over" ] && ! needs_rebuild "$passed_over"; then
    warn "The environment $passed_over is not used, because it has no Python here or belongs to another account. Create it again, or choose a Python for the job."
  fi
}
