# shellcheck shell=sh
# Editors on Windows write a byte-order mark at the beginning of a file, and carriage returns at the ends of lines.
byte_order_mark=$(printf '\357\273\277')
carriage_return=$(printf '\r')

# Parses the first line of the file $1 into `program` (empty if there is none) and its single `argument`. Sets `windows`
# if the file was saved on Windows.
# shellcheck disable=SC2034 # For the caller.
read_first_line() {
  program='' argument='' line='' windows=''
  IFS= read -r line <"$1" || :
  case "$line" in "$byte_order_mark"* | *"$carriage_return") windows=yes ;; esac
  line=${line#"$byte_order_mark"}
  case "$line" in
    '#!'*)
      line=${line#??}
      line=${line#"${line%%[![:blank:]]*}"}
      line=${line%"${line##*[![:space:]]}"}
      program=${line%%[[:blank:]]*}
      argument=${line#"$program"}
      argument=${argument#"${argument%%[![:blank:]]*}"}
      ;;
  esac
}

# Returns whether the parsed line names an environment or a runner, instead of the usual Python or R.
names_own_program() {
  named=$program
  if [ "${program##*/}" = env ]; then
    named=${argument#-S }
    named=${named%%[[:blank:]]*}
  fi
  case "$named" in
    '' | python | python3 | /bin/python* | /usr/bin/python* | /usr/local/bin/python*) return 1 ;;
    Rscript | /bin/Rscript | /usr/bin/Rscript | /usr/local/bin/Rscript) return 1 ;;
  esac
}
