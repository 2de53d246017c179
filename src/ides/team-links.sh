# shellcheck shell=sh
# Keeps a link in ~/teams for each of the user's team folders in GIVEN_TEAMS, because the IDEs show the home directory.
# It removes only such links, and replaces nothing.
link_teams() {
  # Without its mark, the directory may just not be mounted.
  if [ -z "$GIVEN_TEAMS" ] || [ ! -e "$GIVEN_TEAMS/.atelier-teams" ] || [ -L "$1/teams" ]; then return 0; fi
  for link in "$1"/teams/*; do
    team=$GIVEN_TEAMS/${link##*/}
    if [ -L "$link" ] && ! is_member "$team" && [ "$(readlink -- "$link")" = "$team" ]; then rm -f -- "$link"; fi
  done
  for team in "$GIVEN_TEAMS"/*; do
    link=$1/teams/${team##*/}
    # With a folder as the target, ln never puts the link into a team folder that another session has just linked.
    if is_member "$team" && [ ! -L "$link" ] && mkdir -p -- "$1/teams"; then ln -s -- "$team" "$1/teams/" || :; fi
  done
} 2>/dev/null

is_member() { [ -d "$1" ] && [ -r "$1" ] && [ -x "$1" ]; }
