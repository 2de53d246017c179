# shellcheck shell=sh
# Runs beside the agent until the agent closes its standard input or is killed. Then it kills what is left of the
# session, and removes the folder. It finds processes as `SessionProcesses` does, but only by their environment.
#
# The lock shows that the folder is in use: systemd-tmpfiles keeps locked folders, however old their files are, and a
# later session removes unlocked ones, which remain if a scheduler kills agent and guard together.
#
# $1 is the folder, and $2 the id of the session's job.
trap '' HUP INT QUIT TERM USR1 USR2
folder=$1 id=$2 marks=1
batch_job=$(env | grep -E '^(SLURM_JOB_ID|SGE_JOB_SPOOL_DIR|PBS_JOBID|LSB_JOBID)=' | head -n 1)
[ -z "$batch_job" ] || marks=2
exec 9<"$folder" && flock -n 9 && : >"$folder/.locked"
for old in "${folder%/*}"/atelier-??????; do
  [ -O "$old" ] && [ -e "$old/.locked" ] && flock -n "$old" rm -rf -- "$old"
done
while read -r _; do :; done
for _ in 1 2 3 4 5 6 7 8 9 10; do
  found=
  # shellcheck disable=SC2013 # These paths have no spaces.
  for file in $(grep -lsF "ATELIER_JOB_ID=$id" /proc/[0-9]*/environ); do
    count=$(tr '\0' '\n' <"$file" | grep -cxF -e "ATELIER_JOB_ID=$id" -e "${batch_job:-ATELIER_JOB_ID=$id}")
    [ "$count" = "$marks" ] || continue
    pid=${file#/proc/}
    kill -KILL "${pid%/environ}" && found=1
  done
  [ -n "$found" ] || break
  sleep 0.1
done
rm -rf -- "$folder" || { chmod -R u+rwx -- "$folder"; rm -rf -- "$folder"; }
