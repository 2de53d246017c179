# shellcheck shell=bash
# Measures a job on its compute node. usage-stream.ts reads the result.
. ./signals.sh

# Prints the processor time of the job's cgroup in ticks, which includes processes that have ended. Fails unless the job has a
# cgroup of its own, which Slurm creates above that of the script.
atelier_cgroup_ticks() {
  local controllers path used
  while IFS=: read -r _ controllers path; do
    [[ $path = */step_batch* ]] || continue
    path=/sys/fs/cgroup/$controllers${path%/step_batch*}
    case $controllers in
      '') read -r _ used <"$path/cpu.stat" && echo $((used / 10000)) && return 0 ;;
      *cpuacct*) read -r used <"$path/cpuacct.usage" && echo $((used / 10000000)) && return 0 ;;
    esac
  done </proc/self/cgroup
  return 1
}

# Stores the processor time of this round in the folder $1.
atelier_store_ticks() {
  local ticks
  ticks=$(atelier_cgroup_ticks) && : >"$1/ticks-${ATELIER_ROUND:-0}.$ticks"
}

# Stores the peak memory of the job's cgroup and its file cache, both in bytes, in the folder $1.
atelier_store_peak() {
  local controllers path file name bytes peak cache=0
  while IFS=: read -r _ controllers path; do
    [[ $path = */step_batch* ]] || continue
    path=/sys/fs/cgroup/$controllers${path%/step_batch*}
    case $controllers in '') file=memory.peak ;; memory) file=memory.max_usage_in_bytes ;; *) continue ;; esac
    read -r peak <"$path/$file" || continue
    while read -r name bytes; do
      case $controllers:$name in :*active_file | memory:total_*active_file) cache=$((cache + bytes)) ;; esac
    done <"$path/memory.stat"
    : >"$1/peak-${ATELIER_ROUND:-0}.$peak.$cache"
    return
  done </proc/self/cgroup
} 2>/dev/null

# Every 5 seconds, writes one line about all processes with the variable $1 (NAME=VALUE) to the file $2: the node's uptime in
# seconds, their processor time in ticks, and their resident and virtual memory in bytes.
atelier_measure() {
  local PATH=/usr/local/bin:/usr/bin:/bin pause=1 page file stat fields uptime ticks resident virtual
  atelier_trap ''
  page=$(getconf PAGESIZE) || page=4096
  # Waits without sleep(1), which would outlive the job.
  exec 4<> <(:)
  while ! read -r -t "$pause" _ <&4 && kill -0 $$; do
    pause=5 ticks=0 resident=0 virtual=0
    # shellcheck disable=SC2013 # These paths have no spaces.
    for file in $(grep -lszxF "$1" /proc/[0-9]*/environ); do
      read -r stat <"${file%environ}stat" || continue
      # shellcheck disable=SC2206 # Splits the numbers after the name of the program.
      fields=(${stat##*) })
      [[ ${fields[*]:11:11} =~ ^[-0-9\ ]+$ ]] || continue
      ((ticks += fields[11] + fields[12] + fields[13] + fields[14], virtual += fields[20], resident += fields[21] * page))
    done
    ticks=$(atelier_cgroup_ticks || echo "$ticks")
    read -r uptime _ </proc/uptime
    echo "$uptime $ticks $resident $virtual" >"$2"
  done
}
