# shellcheck shell=sh
# Our scripts use variables in lower case, such as `home`. If the user has exported one with the same name, an assignment
# changes it for the user's program too. So a script includes this file first, and ends with `become`.
ATELIER_SAVED=
set -f
for ATELIER_WORD in $(export -p); do
  case "${ATELIER_WORD%%=*}" in "$ATELIER_WORD" | '' | [![:lower:]]* | *[![:lower:][:digit:]_]*) continue ;; esac
  ATELIER_WORD=${ATELIER_WORD%%=*}
  # The word may be a part of another variable's value.
  eval "[ -n \"\${$ATELIER_WORD+set}\" ]" || continue
  eval "ATELIER_SAVED_$ATELIER_WORD=\$$ATELIER_WORD"
  ATELIER_SAVED="$ATELIER_SAVED $ATELIER_WORD=\$ATELIER_SAVED_$ATELIER_WORD"
done
set +f

# Becomes the command in the arguments, with the user's variables as they were.
become() {
  eval "$ATELIER_SAVED"
  exec "$@"
}
