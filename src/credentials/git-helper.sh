# shellcheck shell=sh
# Git's credential helper for one server. The arguments are the credential's name, the number of variables GIT_CONFIG_KEY_n
# that the user has set, and Git's action. The user's own helpers serve a user who is not connected, and never get our token.

request=$(cat)
own() {
  printf '%s\n' "$request" |
    GIT_CONFIG_COUNT=$count GIT_TERMINAL_PROMPT=0 GIT_ASKPASS='' SSH_ASKPASS='' git credential "$1" 2>/dev/null
}
count=$2
case $3:$request in
  get:*)
    if token=$(sh "${0%/*}/.get" "$1" 2>&1); then
      printf 'username=oauth2\npassword=%s\n' "$token"
    elif ! own fill; then
      printf '%s\n' "$token" >&2
    fi
    ;;
  *username=oauth2*) ;;
  store:*) own approve ;;
  erase:*) own reject ;;
esac
