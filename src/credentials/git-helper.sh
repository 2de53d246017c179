# shellcheck shell=sh
# Git's credential helper for one server. The arguments are the credential's name, the user name for its token, and Git's
# action. The user's own helpers serve a user who is not connected, and never get our token.
case "${ATELIER_GIT_NAMES:-} " in *" $1 "*) ;; *) exit 0 ;; esac
request=$(cat)

own() {
  printf '%s\n' "$request" |
    ATELIER_GIT_NAMES='' GIT_CONFIG_COUNT=$ATELIER_GIT_COUNT GIT_TERMINAL_PROMPT=0 GIT_ASKPASS='' SSH_ASKPASS='' git credential "$1" 2>/dev/null
}

# A job that sbatch has submitted may lack the folder of its session.
fetch() {
  if [ -O "$ATELIER_CREDENTIAL_DIR" ]; then sh "$ATELIER_CREDENTIAL_DIR/.get" "$@" 2>&1; return; fi
  echo "atelier: $1: The credentials of the session are not on this host, or have ended. Submit the job with \"atelier job submit\"."
  return 1
}

case $3:$request in
  get:*)
    if token=$(fetch "$1"); then
      printf 'username=%s\npassword=%s\n' "$2" "$token"
    elif ! own fill; then
      printf '%s\n' "$token" >&2
    fi
    ;;
  erase:*"username=$2"*)
    digest=$(printf %s "$request" | sed -n 's/^password=//p' | tr -d '\n' | sha256sum | cut -c 1-8)
    if said=$(fetch "$1" "?refused=$digest"); then said="atelier: $1: The server has refused the token. Try again."; fi
    printf '%s\n' "$said" >&2
    ;;
  *"username=$2"*) ;;
  store:*) own approve ;;
  erase:*) own reject ;;
esac
