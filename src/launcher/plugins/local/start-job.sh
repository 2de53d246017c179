# shellcheck shell=sh
# Runs a job until it ends. $1 is the job's directory, and the other arguments are its command. This shell leads the
# job's session and runs as the Launcher's own account, so that the job cannot change the files here.

# Field 22 of stat is the start time: the 20th field after the name of the command.
start_time() { shift 19; echo "$1"; }

# The braces make the shell read the whole script first, because an upgrade may replace this file.
{
  # Catches signals, which are for the job, because this shell must record how the job ended.
  # shellcheck disable=SC2172 # dash has no name for 16.
  trap : HUP INT QUIT ILL TRAP ABRT BUS FPE USR1 SEGV USR2 PIPE ALRM 16 XCPU XFSZ VTALRM PROF IO PWR SYS
  terminated=
  trap 'terminated=yes' TERM
  realtime=33
  while [ $((realtime += 1)) -le 64 ]; do trap : "$realtime"; done
  inherited_umask=$(umask)
  umask 077
  cd "$1" || exit 1

  # Leaves the Launcher's cgroup before the job starts, because stopping the Launcher's unit must not stop the job.
  if [ -f unit-cgroups ]; then
    while read -r folder; do echo 0 2> /dev/null > "$folder/cgroup.procs"; done < unit-cgroups
  fi

  read -r stat < "/proc/$$/stat" || exit 1
  read -r boot < /proc/sys/kernel/random/boot_id || exit 1
  # shellcheck disable=SC2086 # Splits the fields.
  echo "$$ $(start_time ${stat##*) }) $boot" > "$1/started.$$" || exit 1

  # Creates record and lock in one step, because only one link can succeed. It uses the whole path, which no longer
  # exists if the job was discarded, even if this shell is still in its directory.
  ln "$1/started.$$" "$1/started" 2> /dev/null || { rm -f "started.$$"; exit 1; }
  rm -f "started.$$"
  shift

  # If the command cannot start, the last line in this file is the reason.
  ( umask "$inherited_umask"; exec "$@" ) 3> trouble
  code=$?

  # 142: PAM took too long, and SIGALRM ended the login. Often its modules wait for the home directory.
  if [ "$code" = 142 ] && [ -n "$(tail -n 1 trouble)" ]; then
    { timeout -s KILL 3 stat "$ATELIER_HOME"; } > /dev/null 2>&1
    # GNU's timeout exits with 137, and that of Ubuntu with 124.
    case $? in
      124 | 137) echo "Your home directory $ATELIER_HOME does not respond. Please tell an administrator." >> trouble ;;
    esac
  fi

  # Notes a full disk, because it may have space again when a plugin sees the end. A link needs no space.
  if [ "$code" != 0 ] && free=$(stat -f -c '%a * %S' . 2> /dev/null); then
    # shellcheck disable=SC2004 # dash evaluates only the expanded text.
    [ $(($free)) -ge 1048576 ] || ln ending disk-was-full 2> /dev/null
  fi

  # systemd signals one cgroup after the other, so the job may end before this shell gets its SIGTERM.
  [ ! -e unit-stopping ] || terminated=yes

  # Overwrites an existing block, which also works on a full disk.
  printf '%-3s\n' "$code${terminated:+ TERM}" 1<> ending
  # A stop that comes just now would otherwise end `mv`, and lose the exit code.
  trap '' TERM
  mv -f ending exit
  exit
}
