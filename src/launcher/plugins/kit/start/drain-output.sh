# shellcheck shell=bash
# Puts pipes between a job and the files of its output. A program that opens /dev/stderr would otherwise empty the file.
. ./signals.sh

# Copies its input to its output. While the disk is full, it discards the input, because the job must neither wait nor get SIGPIPE.
atelier_drain() {
  PATH=/usr/local/bin:/usr/bin:/bin
  # The cat of uutils stops ignoring these two signals. GNU's env can block signals only from version 8.31.
  set -- env --block-signal=BUS,SEGV
  "$@" true || set --
  until "$@" cat; do
    until printf '\n[… some output is missing, because it could not be stored …]\n'; do
      if timeout -s KILL 1 cat >/dev/null; then return; fi
    done
  done
}

# Redirects both outputs of this shell. The drains ignore signals, so that they store the last words of a stopped job.
atelier_drain_output() {
  atelier_trap ''
  if [ /dev/stdout -ef /dev/stderr ]; then
    exec > >(exec 2>/dev/null 3>&-; atelier_drain) 2>&1
  else
    exec 2> >(exec >&2 2>/dev/null 3>&-; atelier_drain)
    ATELIER_DRAINS=("$!")
    exec > >(exec 2>/dev/null 3>&-; atelier_drain)
  fi
  ATELIER_DRAINS+=("$!")
  atelier_trap -
}

# Closes both outputs and waits until they are stored. It gives up after 5 seconds, because a program in the background may
# keep the pipes open.
atelier_finish_output() {
  local drain turns=100 PATH=/usr/local/bin:/usr/bin:/bin
  exec >/dev/null 2>&1
  for drain in "${ATELIER_DRAINS[@]}"; do
    while kill -0 "$drain" && ((turns-- > 0)); do sleep 0.05; done
  done
}
