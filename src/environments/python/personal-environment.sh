# shellcheck shell=sh
# Creates the personal environment `environment` from the template in Jupyter's build.
# shellcheck disable=SC2154

# Returns whether there is a personal environment to create or to complete. It would not work with a mirrored build.
must_prepare() {
  if [ -n "${ATELIER_MIRRORED_BUILD:-}" ]; then return 1; fi
  name=${environment##*/}
  template=$jupyter_build/environments/$name
  [ -n "$environment" ] && has_template && { [ ! -x "$environment/bin/python" ] || [ -s "$environment/.preparing" ]; }
}

# Fails without enough space for the environment $1. Unlike df, it also notices quotas. The amount is more than
# an environment needs, so that the home directory is not full afterwards.
check_space() {
  place=${1%/*}
  if [ ! -d "$place" ]; then place=${place%/*}; fi
  reserved=$place/.atelier-space.$$
  reason=$(LC_ALL=C fallocate -l $((100 * 1048576)) "$reserved" 2>&1) || :
  rm -f -- "$reserved" 2>/dev/null || :
  case "$reason" in
    *'No space left'* | *quota*)
      echo "$place has less than 100 MiB of free space." >&2
      return 1
      ;;
  esac
}

begin_environment() {
  check_space "$1" || return 1
  if [ -x "$1/bin/python" ]; then return 0; fi
  # The last step is atomic, because several sessions may begin at the same time.
  mkdir -p -- "$1/lib/$name/site-packages" && echo preparing >"$1/.preparing" &&
    cp -p -- "$template/pyvenv.cfg" "$1/" && cp -R -p -- "$template/bin" "$1/.bin.$$" &&
    { mv -T -- "$1/.bin.$$" "$1/bin" 2>/dev/null || rm -rf -- "$1/.bin.$$"; }
}

fill_environment() {
  {
    flock 9 2>/dev/null || :
    if [ -s "$1/.preparing" ]; then
      set -- "$1" "$template/lib/$name/site-packages" "$1/lib/$name/site-packages"
      # pip comes first, so that users can install packages. The rest must not delay the start of the IDE.
      cp -R -p --remove-destination -- "$2"/pip* "$3/" &&
        nice -n 19 find "$2" -mindepth 1 -maxdepth 1 ! -name 'pip*' -exec cp -R -p --remove-destination -t "$3" -- {} + || return 1
    fi
    rm -f -- "$1/.preparing"
  } 9<>"$1/.preparing"
}

# Begins a missing personal environment, and completes it while the IDE or the kernel of a job starts. Each session
# calls this function, so it also reports the environments that have lost their Python.
prepare_beside() {
  report_lost_pythons
  if must_prepare; then
    if ! problem=$(begin_environment "$environment" 2>&1); then
      tell "Atelier cannot create your Python environment: ${problem%%
*}"
      tell "A temporary one is used. Packages that you install are lost at the end."
      own=${ATELIER_DIRECTORY:-/nonexistent}
      environment=$own/$name
      PIP_CACHE_DIR=$own/cache/pip
      UV_CACHE_DIR=$own/cache/uv
      export PIP_CACHE_DIR UV_CACHE_DIR
      begin_environment "$environment" || environment=
    fi
    if [ -n "$environment" ]; then
      (
        {
          problem=$(fill_environment "$environment" 2>&1) ||
            tell "Atelier cannot complete your Python environment $environment: ${problem%%
*}"
        } &
      )
    fi
  fi
}
