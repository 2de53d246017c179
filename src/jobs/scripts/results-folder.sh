# shellcheck shell=sh
# The folder in which a notebook or report stores its results, if the job names one.

# Prints the umask for results in the folder $2, whose source is the file $1. Outside the source's folder they are private,
# unless the folder is that of a group. In a team folder, the ACL takes the place of the umask.
print_results_umask() (
  source_folder=$(cd -P -- "${1%/*}/" 2>/dev/null && pwd) || source_folder=/nonexistent
  folder=$(realpath -m -- "$2" 2>/dev/null) || folder=$2
  while [ -n "$folder" ] && [ ! -d "$folder" ]; do folder=${folder%/*}; done
  case "$folder/" in "$source_folder"/*) umask; exit ;; esac
  if [ -g "$folder/" ]; then umask; else echo 077; fi
)

# Creates the folder for the results of the file $1, and sets `results_umask`.
prepare_results_folder() {
  results_umask=$(umask)
  [ -n "$GIVEN_RESULTS_FOLDER" ] || return 0
  results_umask=$(print_results_umask "$1" "$GIVEN_RESULTS_FOLDER")
  problem=$(umask "$results_umask" && mkdir -p -- "$GIVEN_RESULTS_FOLDER" 2>&1) ||
    give_up 126 "The job cannot create $GIVEN_RESULTS_FOLDER for its results: ${problem##*: }."
  [ -w "$GIVEN_RESULTS_FOLDER" ] || give_up 126 "The job cannot write its results to $GIVEN_RESULTS_FOLDER. Choose a folder of yours."
}
