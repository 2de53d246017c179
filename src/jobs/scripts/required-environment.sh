# shellcheck shell=sh
# Turns the fallbacks of the programs that jobs share with sessions into refusals. Jobs and their previews share this file.
# `text` is the path of the job's text. The caller includes messages.sh.
# shellcheck disable=SC2154

required=

# The shared programs call this function when they fall back.
tell() {
  case "$required" in
    any) refuse_fallback "$1" ;;
    python) if uses_language python; then refuse_fallback "$1" 'To choose a Python, use --python.'; else warn "$1"; fi ;;
    r) if uses_language r; then refuse_fallback "$1" 'To choose an R, use --r.'; else warn "$1"; fi ;;
    *) warn "$1" ;;
  esac
}

has_cells() { grep -qsE "^[[:space:]]*\`\`\`+ *\\{$1[ ,}]" -- "$text"; }

# Prints a text that has the name of the kernel as the notebook $1 has it.
print_kernel() {
  if [ -n "$GIVEN_KERNEL" ]; then printf '{"name": "%s"}\n' "$GIVEN_KERNEL"; else cat -- "$1" 2>/dev/null; fi
}

# Returns whether the job may run the folder's program for the language $1, which is `python` or `r`.
uses_language() {
  case "$GIVEN_KIND:$1" in
    python:python | r:r | shell:python) ;;
    # Without any R, no other one can run.
    shell:r) command -v R >/dev/null ;;
    report:*) has_cells "$1" ;;
    notebook:r) print_kernel "$text" | grep -qE '"name": *"ir"' ;;
    notebook:python) print_kernel "$text" | grep -qE '"name": *"(python3|atelier-[0-9]+)"' || ! grep -qs '"kernelspec"' -- "$text" ;;
    *) return 1 ;;
  esac
}

# Runs the command after $1, and refuses its fallbacks if the job uses the language $1. `any` refuses them in every job.
require() {
  required=$1
  shift
  "$@"
  required=
}

# Refuses the Python file $1 if it declares packages that only a runner installs.
require_no_script_block() {
  if [ -z "$GIVEN_PYTHON" ] && grep -qs '^# /// script' -- "$text" && ! grep -qE '^# dependencies *= *\[ *\]' -- "$text"; then
    refuse_fallback "Python ignores the packages that $1 declares. To use them, begin the file with: #!/usr/bin/env -S uv run --script" \
      'To choose a Python that has them, use --python.'
  fi
}
