# shellcheck shell=sh
# A schedule keeps the programs that it got at its creation. Its jobs warn if their folder has other programs by now.
# shellcheck disable=SC2154
. "$ATELIER_RUNTIME/jobs/scripts/released-environment.sh"

# Sets `environment` to the one that the job's schedule keeps.
use_kept_environment() {
  environment=$GIVEN_KEPT_ENVIRONMENT
  if has_python || must_prepare; then return 0; fi
  case "$environment" in
    # A container image, or the server after an upgrade, has another Python.
    "$home"/.virtualenvs/python3*)
      if [ -n "$GIVEN_HAS_IMAGE${ATELIER_SITE_PYTHON:-}" ] || ! uses_language python; then
        warn "The environment $environment does not work here. Using your personal environment for this server."
      else
        refuse_fallback "The environment $environment of this schedule does not work here. To switch to your current one, run: $GIVEN_RENEW_COMMAND"
      fi
      find_personal_environment
      ;;
    *) give_up 127 "The Python environment of this schedule does not exist on this server: $environment. Create it again, or edit the schedule and choose another Python." ;;
  esac
}

# Replaces `environment`, which a single job would get, with that of the job's schedule. $1 is `kernel` or `any`.
use_schedule_environment() {
  of_folder=$environment
  if [ -n "$GIVEN_KEPT_ENVIRONMENT" ]; then
    use_kept_environment
  elif [ -n "$GIVEN_RELEASED_RULE" ]; then
    find_released_environment "$PWD" "$1"
  fi
  case "$(cd -P -- "${environment%/*}/" 2>/dev/null && pwd)/" in
    "${untrusted:-/nonexistent}"/*)
      warn "This schedule keeps $environment, although you do not trust $untrusted. To stop that, run: $GIVEN_RENEW_COMMAND"
      untrusted=
      ;;
  esac
  # No project names the personal environment, or the Python of a cluster that takes its place.
  case "$of_folder" in "$environment" | '' | "$home"/.virtualenvs/python3* | "${ATELIER_SITE_PYTHON:-}") return 0 ;; esac
  warn "This schedule keeps ${environment:-the Python in PATH}, but a new job would use $of_folder. To switch, run: $GIVEN_RENEW_COMMAND"
}

# Warns if the folder names another R than the default one, which the schedule keeps.
report_other_r() (
  if find_project_r "$PWD" && [ "$project_r" != "$(command -v R)" ]; then
    warn "This schedule keeps the default R, but a new job would use $project_r. To switch, edit the schedule and choose that R."
  fi
)
