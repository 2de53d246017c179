# shellcheck shell=sh
# The folder in which a notebook or report stores its results, if the job names one.

prepare_results_folder() {
  [ -n "$GIVEN_RESULTS_FOLDER" ] || return 0
  problem=$(mkdir -p -- "$GIVEN_RESULTS_FOLDER" 2>&1) ||
    give_up 126 "The job cannot create $GIVEN_RESULTS_FOLDER for its results: ${problem##*: }."
  [ -w "$GIVEN_RESULTS_FOLDER" ] || give_up 126 "The job cannot write its results to $GIVEN_RESULTS_FOLDER. Choose a folder of yours."
}
