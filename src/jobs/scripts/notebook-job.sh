# shellcheck shell=sh
# Runs a notebook with the Python that runs Jupyter. The kernel runs in the user's environment. The chosen Python and R
# replace the kernels that notebooks name. run-notebook.py reads the exported variables, and removes the runtime.
. "$ATELIER_RUNTIME/jobs/scripts/job.sh"
. "$ATELIER_RUNTIME/ides/jupyter/image-kernels.sh"
. "$ATELIER_RUNTIME/jobs/scripts/first-line.sh"
. "$ATELIER_RUNTIME/jobs/scripts/prepare-r.sh"
. "$ATELIER_RUNTIME/jobs/scripts/quarto-project.sh"
. "$ATELIER_RUNTIME/jobs/scripts/reader-files.sh"
. "$ATELIER_RUNTIME/jobs/scripts/results-folder.sh"

# The Jupyter of a pod's image is found by its name.
jupyter=$(command -v "$GIVEN_JUPYTER") || jupyter=
[ -x "$jupyter" ] || give_up 127 "Jupyter is not installed on this server: there is no $GIVEN_JUPYTER"
python=${jupyter_python:-$GIVEN_JUPYTER_PYTHON}
if [ -z "$python" ]; then
  read_first_line "$jupyter"
  if [ "${program##*/}" = env ]; then program=$(command -v "$argument") || program=; fi
  python=${program:-python3}
fi
enter_job_environment "$text" kernel
prepare_r
offer_image_kernels

# Looks the programs up in PATH, where the job's own commands load their modules.
if [ -n "$GIVEN_PYTHON" ]; then
  ATELIER_KERNEL_PYTHON=$(command -v python3) || give_up 127 "$GIVEN_PYTHON_LABEL is not on this server."
  export ATELIER_KERNEL_PYTHON
fi
if [ -n "$GIVEN_R$project_r" ]; then
  ATELIER_KERNEL_R=$(command -v R) || give_up 127 "$GIVEN_R_LABEL is not on this server."
  export ATELIER_KERNEL_R
fi
if [ -n "$environment" ]; then
  export ATELIER_KERNEL_DEFAULT="$environment/bin/python3"
  can_run_kernel "$environment" || export ATELIER_KERNEL_MISSING="$environment"
fi
if prepare_record; then export ATELIER_RECORD="$GIVEN_RECORD" ATELIER_CHOSEN_PYTHON="$GIVEN_PYTHON" ATELIER_CHOSEN_R="${GIVEN_R:-$r_program}"; fi
export ATELIER_START_KERNEL="$ATELIER_RUNTIME/ides/jupyter/start-ipykernel.py"
export ATELIER_START_R_KERNEL="$ATELIER_RUNTIME/ides/jupyter/start-r-kernel.R"
export ATELIER_KERNELS="$jupyter_build/environments"
export ATELIER_KERNEL="$GIVEN_KERNEL" ATELIER_KERNEL_NAMED="$is_named"
if [ $# -gt 1 ]; then
  ATELIER_PARAMETERS=$(shift && "$python" -I -X utf8 "$ATELIER_RUNTIME/jobs/scripts/parameters.py" notebook "$text" "$@") || exit
  export ATELIER_PARAMETERS
fi
prepare_results_folder "$1"
export ATELIER_RESULTS_UMASK="$results_umask" ATELIER_RESULT_MARK="$GIVEN_RESULT_MARK"
export ATELIER_NOTE_MANIFEST="$ATELIER_RUNTIME/jobs/scripts/note-manifest.sh"
export ATELIER_RESULTS_FOLDER="$GIVEN_RESULTS_FOLDER" ATELIER_HTML="$GIVEN_HTML"
export ATELIER_AFTER_RESULTS="$ATELIER_RUNTIME/jobs/scripts/after-results.sh"
if [ -n "$GIVEN_HAS_READERS" ]; then
  ATELIER_EARLY_MARK=$(reader_record).early
  export ATELIER_EARLY_MARK
  remove_old_records
fi
find_quarto_project "$1"
become "$python" -I "$ATELIER_RUNTIME/jobs/scripts/run-notebook.py" "$1" "$text" "$page_prefix"
