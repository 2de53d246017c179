# shellcheck shell=bash
# Gives a job the variables that it would have if its user had run sbatch in the directory $GIVEN_SUBMIT_DIRECTORY. Slurm passes
# the plugin's own options and variables on, and srun and sbatch in the job would obey them.
unset SLURM_EXPORT_ENV SLURM_GET_USER_ENV SLURM_PROPAGATE SLURM_TIME_FORMAT
export SLURM_SUBMIT_DIR="$GIVEN_SUBMIT_DIRECTORY"
# A job that the user submits from a session would inherit these beside its own. srun refuses two kinds of memory request.
[ -z "$GIVEN_IS_SESSION" ] || unset SLURM_MEM_PER_NODE SLURM_MEM_PER_CPU SLURM_MEM_PER_GPU
# With these, srun in a job of "sbatch -N2" would start only one task.
[ -z "$GIVEN_IS_SESSION" ] || unset SLURM_NTASKS SLURM_NPROCS
