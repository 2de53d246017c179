# shellcheck shell=sh
# Runs in the first shell of a session or job, after the user's login. It fetches the credentials into a private folder, sets
# their variables, and leaves a process behind that renews them. run-setup.ts gives the values.
. "$ATELIER_RUNTIME/launcher/plugins/kit/start/signals.sh"
. "$ATELIER_RUNTIME/credentials/client-settings.sh"

atelier_principal() { LC_ALL=C klist -c "FILE:$1" 2>/dev/null | grep -iE '^ *(default )?principal:'; }

# Returns whether the file $1 stays although .new has arrived: nothing has changed, or the user has run kinit as somebody else.
atelier_stays() {
  [ -e "$1" ] || return 1
  cmp -s .new ".$1.last" || { ! cmp -s "$1" ".$1.last" && [ "$(atelier_principal "$1")" != "$(atelier_principal .new)" ]; }
}

# Replaces the files of all credentials that have changed.
atelier_fetch() (
  umask 077
  cd "$ATELIER_CREDENTIAL_DIR" || exit
  echo >.alive
  failed=0
  for name in $GIVEN_FILES; do
    sh ./.get "$name" >.new 2>.problem
    code=$?
    if [ "$code" = 0 ] && ! atelier_stays "$name"; then
      cp .new ".$name.last" && mv -f .new "$name"
    fi
    [ "$code" != 3 ] || rm -f "$name"
    [ "$code" = 0 ] || failed=1
    case $code in 0 | 4) ;; *) cat .problem >&2 ;; esac
  done
  rm -f .new
  exit "$failed"
)

# Renews until the process $1 has ended. A signal does not end this loop, because the job may still save its results.
atelier_keep_fresh() {
  pause=$GIVEN_PAUSE left=$2
  atelier_trap 'pause=0.2'
  while kill -0 "$1"; do
    sleep "$pause"
    left=$((left - 1))
    [ "$left" -le 0 ] || continue
    if atelier_fetch; then left=$GIVEN_PAUSES; else left=2; fi
    pause=$GIVEN_PAUSE
  done
  rm -rf -- "$ATELIER_CREDENTIAL_DIR"
}

# Creates the private folder, and prints its path.
atelier_make_folder() (
  # Only the job's own folder in the home reaches all its nodes. batch-job.sh removes this part of it.
  if [ "${SLURM_JOB_NUM_NODES:-1}" -gt 1 ] && [ -n "${ATELIER_DIRECTORY:-}" ]; then
    folder=$ATELIER_DIRECTORY/credentials-${SLURM_ARRAY_TASK_ID:-}
    rm -rf -- "$folder" && mkdir -m 700 -- "$folder" && printf %s "$folder"
    exit
  fi
  parent=${TMPDIR:-/tmp}
  case $parent/ in "$HOME"/*) parent=/tmp ;; esac
  parent=${ATELIER_CREDENTIAL_PARENT:-$parent}
  [ -d "$parent" ] || mkdir -p -- "$parent"
  # A batch system may have killed an earlier job before it could remove its folder. Each renewal changes .alive.
  for folder in "$parent"/atelier-credentials.*; do
    if [ -O "$folder" ] && [ -n "$(find "$folder/.alive" -mtime +1 2>/dev/null)" ]; then rm -rf -- "$folder"; fi
  done
  folder=$(mktemp -d "$parent/atelier-credentials.XXXXXX") || exit
  # batch-job.sh removes the folder behind this link.
  [ -z "${ATELIER_CREDENTIAL_LINK:-}" ] || ln -sfn -- "$folder" "$ATELIER_CREDENTIAL_LINK" 2>/dev/null
  printf %s "$folder"
)

# Writes the secrets that are files, and sets their variables to the paths. The run does not start without them.
atelier_write_secrets() {
  for ATELIER_NAME in $GIVEN_SECRET_FILES; do
    eval "ATELIER_VALUE=\$ATELIER_SECRET_FILE_$ATELIER_NAME; unset ATELIER_SECRET_FILE_$ATELIER_NAME"
    ATELIER_FILE=$ATELIER_CREDENTIAL_DIR/secret.$ATELIER_NAME
    if [ -z "$ATELIER_CREDENTIAL_DIR" ] || ! (umask 077 && printf %s "$ATELIER_VALUE" | base64 -d >"$ATELIER_FILE"); then
      echo "atelier: Cannot write the file of the secret $ATELIER_NAME. The disk may be full." >&2
      rm -rf -- "$ATELIER_CREDENTIAL_DIR"
      exit 126
    fi
    export "$ATELIER_NAME=$ATELIER_FILE"
  done
}

ATELIER_CREDENTIAL_DIR=$(atelier_make_folder)
unset ATELIER_CREDENTIAL_LINK
atelier_write_secrets
if [ -n "$ATELIER_CREDENTIAL_DIR" ]; then
  export ATELIER_CREDENTIAL_DIR
  atelier_write .key "$GIVEN_KEY"
  atelier_write .host "$(uname -n)"
  atelier_write .get "$(cat "$ATELIER_RUNTIME/credentials/get.sh")"
  atelier_write .request.py "$(cat "$ATELIER_RUNTIME/credentials/request.py")"
  atelier_write .aws-keys "$(cat "$ATELIER_RUNTIME/credentials/aws-keys.sh")"
  atelier_set_up_clients
  if atelier_fetch </dev/null; then ATELIER_VALUE=$GIVEN_PAUSES; else ATELIER_VALUE=1; fi
  # In a subshell that ends, so that the job's program has no unknown child.
  (cd / && atelier_keep_fresh $$ "$ATELIER_VALUE" &) </dev/null >/dev/null 2>&1
fi
