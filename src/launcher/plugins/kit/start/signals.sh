# shellcheck shell=sh
# Sets the action $1 for each signal that ends a process and can be caught. With $2, the action gets the signal's number.
atelier_trap() {
  set -- "$1" "${2:-}" 1
  while [ "$3" -le 64 ]; do
    # shellcheck disable=SC2064 # The action is an argument.
    case $3 in 9 | 1[7-9] | 2[0-38] | 3[23]) ;; *) trap "$1${2:+ $3}" "$3" ;; esac
    set -- "$1" "$2" $(($3 + 1))
  done
}
