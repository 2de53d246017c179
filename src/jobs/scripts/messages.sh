# shellcheck shell=sh
# What a job says about itself on standard error.

say() { printf 'atelier: %s\n' "$1" >&2; }

# Says something that is no cause of a failure. The node skips such lines in its search for one: see last-error-line.ts.
note() { say "Note: $1"; }

# Says that the job differs from what was asked. The node stores such lines with the job: see job-warnings.ts.
warn() { say "Warning: $1"; }

# Ends a job that cannot start, with the message $2 and exit code 127 for a missing file or 126 for an unusable one.
give_up() { say "$2"; exit "$1"; }

# Ends a job that would run something else than was asked, for the reason $1, unless its user allows that (allow-fallback.ts).
# $2 may name another way out.
refuse_fallback() {
  [ "${ATELIER_ALLOW_FALLBACK:-}" = yes ] || give_up 126 "$1 (${2:+$2 }To run the job anyway, add --allow-fallback.)"
  warn "$1"
}
