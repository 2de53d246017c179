# shellcheck shell=bash
# Prints why Slurm has ended the job, if it has. Before its signal, Slurm writes a notice to the job's standard error, the file
# $GIVEN_STDERR. The notices of earlier rounds stand before the mark of this round.
case $(tail -c 16M -- "$GIVEN_STDERR${ATELIER_TASK:+-$ATELIER_TASK}" |
  LC_ALL=C grep -aoE "\*\*\* JOB $SLURM_JOB_ID ON [^ ]+ CANCELLED AT [^*]*|\[… Round [0-9]+ begins" | tail -n 1) in
  *'TIME LIMIT'*) echo time-limit ;;
  *PREEMPTION*) echo preemption ;;
  *'NODE FAILURE'*) echo node-failure ;;
  *CANCELLED*) echo removal ;;
  *)
    while IFS=: read -r _ controllers path; do
      case $controllers:$path in
        :*/step_batch*) cat "/sys/fs/cgroup$path/memory.events" ;;
        memory:*/step_batch*) cat "/sys/fs/cgroup/memory$path/memory.oom_control" ;;
      esac
    done </proc/self/cgroup | grep -q '^oom_kill [1-9]' && echo memory
    ;;
esac
