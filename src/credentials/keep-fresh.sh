# shellcheck shell=sh
# Runs in the first shell of a session or job, after the user's login. It fetches the credentials into a private folder, sets
# their variables, and leaves a process behind that renews them. run-setup.ts gives the values.
. "$ATELIER_RUNTIME/launcher/plugins/kit/start/signals.sh"

# Replaces the files of all credentials that have changed. Others stay, because a user's kinit may have replaced a ticket.
atelier_fetch() (
  umask 077
  cd "$ATELIER_CREDENTIAL_DIR" || exit
  failed=0
  for name in $GIVEN_FILES; do
    sh ./.get "$name" >.new 2>.problem
    code=$?
    if [ "$code" = 0 ] && ! { [ -e "$name" ] && cmp -s .new ".$name.last"; }; then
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

# Writes the text $2 to the file $1 of the folder.
atelier_write() { (umask 077 && printf '%s\n' "$2" >"$ATELIER_CREDENTIAL_DIR/$1"); }

# Lets Git ask the credential $1 for the server $2. The empty value keeps the user's own helpers from storing the token.
atelier_git() {
  for ATELIER_VALUE in '' "!sh \"\$ATELIER_CREDENTIAL_DIR/.git-helper\" $1 $ATELIER_OWN_COUNT"; do
    export "GIT_CONFIG_KEY_${GIT_CONFIG_COUNT:=0}=credential.$2.helper" "GIT_CONFIG_VALUE_$GIT_CONFIG_COUNT=$ATELIER_VALUE"
    export GIT_CONFIG_COUNT=$((GIT_CONFIG_COUNT + 1))
  done
}

# Sets the variables of the credential that the user has chosen, and then of the first one of each other kind.
atelier_choose() {
  for ATELIER_VALUE in ${ATELIER_CREDENTIAL:-}; do
    # shellcheck source=/dev/null
    if [ -e "$ATELIER_CREDENTIAL_DIR/$ATELIER_VALUE.env" ]; then . "$ATELIER_CREDENTIAL_DIR/$ATELIER_VALUE.env"
    else echo "atelier: ATELIER_CREDENTIAL names $ATELIER_VALUE, but you have no such credential." >&2
    fi
  done
  eval "$GIVEN_DEFAULTS"
}

ATELIER_VALUE=${TMPDIR:-/tmp} ATELIER_OWN_COUNT=${GIT_CONFIG_COUNT:-0}
case $ATELIER_VALUE/ in "$HOME"/*) ATELIER_VALUE=/tmp ;; esac
# A batch system may have killed an earlier job before it could remove its folder.
find "$ATELIER_VALUE/" -maxdepth 1 -name 'atelier-credentials.*' -user "$(id -u)" -mtime +1 -exec rm -rf {} + 2>/dev/null
if ATELIER_CREDENTIAL_DIR=$(mktemp -d "$ATELIER_VALUE/atelier-credentials.XXXXXX"); then
  export ATELIER_CREDENTIAL_DIR
  atelier_write .key "$GIVEN_KEY"
  atelier_write .get "$(cat "$ATELIER_RUNTIME/credentials/get.sh")"
  atelier_write .request.py "$(cat "$ATELIER_RUNTIME/credentials/request.py")"
  atelier_write .git-helper "$(cat "$ATELIER_RUNTIME/credentials/git-helper.sh")"
  eval "$GIVEN_WRITES"
  atelier_choose
  if atelier_fetch </dev/null; then ATELIER_VALUE=$GIVEN_PAUSES; else ATELIER_VALUE=1; fi
  # In a subshell that ends, so that the job's program has no unknown child.
  (cd / && atelier_keep_fresh $$ "$ATELIER_VALUE" &) </dev/null >/dev/null 2>&1
fi
