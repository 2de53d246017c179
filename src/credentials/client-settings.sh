# shellcheck shell=sh
# Tells clients such as Git and boto3 about the credentials in ATELIER_CREDENTIAL_DIR. run-setup.ts gives the commands.
. "$ATELIER_RUNTIME/ides/environments/lasting-copy.sh"

# Writes the text $2 to the file $1 of the folder. It is read-only, so that `aws configure` stores nothing where it would be lost.
atelier_write() { (umask 277 && printf '%s\n' "$2" >"$ATELIER_CREDENTIAL_DIR/$1"); }

atelier_add_git_section() { ATELIER_GIT_SECTIONS=$(printf '%s\n%s' "$ATELIER_GIT_SECTIONS" "$1"); }

# Provides Git's helper, which has no secret, where jobs on other hosts find it too.
atelier_set_up_git() {
  [ -n "$ATELIER_GIT_SECTIONS" ] && mkdir -- "$ATELIER_CREDENTIAL_DIR/.for-git" || return 0
  atelier_write .for-git/helper "$(cat "$ATELIER_RUNTIME/credentials/git-helper.sh")"
  atelier_write .for-git/config "$(printf '[include]\npath = "%s"' "${GIT_CONFIG_SYSTEM:-/etc/gitconfig}")$ATELIER_GIT_SECTIONS"
  # DVC reads only Git's files, and not its variables.
  if ATELIER_VALUE=$(atelier_lasting_copy "$ATELIER_CREDENTIAL_DIR/.for-git"); then export GIT_CONFIG_SYSTEM="$ATELIER_VALUE/config"; fi
  export ATELIER_GIT_HELPER="${ATELIER_VALUE:-$ATELIER_CREDENTIAL_DIR/.for-git}/helper" ATELIER_GIT_COUNT="${GIT_CONFIG_COUNT:-0}"
}

# Sets the variable $1 to our file of profiles $3. Clients read only one such file, so it fails if the user has the file $2.
atelier_offer_profiles() {
  eval "[ -z \"\${$1:-}\" ]" && [ ! -e "$HOME/$2" ] && export "$1=$ATELIER_CREDENTIAL_DIR/$3"
}

# Says why the credential $1 does not apply, unless the user's own file $2 has its profile.
atelier_explain_profile() {
  if [ ! -e "$HOME/$2" ] || grep -qF " $1]" "$HOME/$2"; then return 0; fi
  echo "atelier: The credential $1 is not used, because you have your own ~/$2. To use it instead, set ATELIER_CREDENTIAL=$1." >&2
}

# Applies the credentials that the user has chosen, and then the first automatic one of each other kind.
atelier_set_up_clients() {
  ATELIER_GIT_SECTIONS='' ATELIER_DEFAULTS=$GIVEN_DEFAULTS
  eval "$GIVEN_WRITES"
  atelier_set_up_git
  for ATELIER_VALUE in ${ATELIER_CREDENTIAL:-}; do
    # shellcheck source=/dev/null
    if [ -e "$ATELIER_CREDENTIAL_DIR/$ATELIER_VALUE.env" ]; then . "$ATELIER_CREDENTIAL_DIR/$ATELIER_VALUE.env"
    elif [ "$ATELIER_VALUE" = none ]; then ATELIER_DEFAULTS=
    else
      # Another identity must not take the place of the chosen one.
      ATELIER_DEFAULTS=
      echo "atelier: ATELIER_CREDENTIAL names $ATELIER_VALUE, but you have no such credential." >&2
    fi
  done
  eval "$ATELIER_DEFAULTS"
  eval "$GIVEN_OFFERS"
}
