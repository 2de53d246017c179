# shellcheck shell=sh
# Prints a line for each project and each unsaved notebook of the user who runs it. It searches the home
# directory first, because other paths may be on a file system that does not respond.
. ../../ides/team-links.sh
LC_ALL=C
export LC_ALL
cd -- "$HOME" || exit 0
tab=$(printf '\t')
tell() {
  if [ "$2" = "$HOME" ]; then return 0; fi
  case "$2$4" in *[[:cntrl:]]*) return 0 ;; esac
  # A folder of a team has one name here, the one that the IDEs show.
  below=${2#"$GIVEN_TEAMS"/}
  # shellcheck disable=SC3013 # dash, bash and BusyBox have it.
  if [ -n "$GIVEN_TEAMS" ] && [ "$HOME/teams/$below" -ef "$2" ]; then set -- "$1" "$HOME/teams/$below" "$3" "$4"; fi
  printf 'ATELIER-PROJECT\t%s\t%s\t%s\t%s\n' "$1" "$3" "$2" "$4"
}
newest() {
  stat -c %Y -- "$@" 2>/dev/null | sort -n | tail -n 1
}
git_project() {
  folder=${1%/.git}
  git=$1
  if [ -f "$git" ]; then
    IFS= read -r line <"$git" || return 0
    case "$line" in
      'gitdir: /'*) git=${line#gitdir: } ;;
      'gitdir: '*) git=$folder/${line#gitdir: } ;;
    esac
  fi
  # A colleague could make it a pipe that never ends.
  [ -f "$git/HEAD" ] || return 0
  head=
  IFS= read -r head 2>/dev/null <"$git/HEAD" || [ -n "$head" ] || return 0
  case "$head" in
    'ref: refs/heads/'*) branch=${head#ref: refs/heads/} ;;
    *) branch= ;;
  esac
  tell git "$folder" "$(newest "$git/index" "$git/HEAD" "$git/logs/HEAD")" "$branch"
}
with_git() {
  tell "$1" "$2" "$3" ''
  if [ -e "$2/.git" ]; then git_project "$2/.git"; fi
}
rstudio_project() {
  if [ ! -f "$1" ]; then return 0; fi
  with_git rstudio "${1%/*}" "$(newest "$1" "${1%/*}/.Rproj.user")"
}
vscode_folder() {
  case "$2" in *%*) return 0 ;; /*) ;; *) return 0 ;; esac
  if [ -d "$2" ]; then with_git vscode "$2" "$(newest "$1")"; fi
}
# src/ides/jupyter/atelier_output/unsaved.py writes <folder>/<page>/<path of the notebook>.
unsaved=.local/share/atelier/jupyter/unsaved
find "$unsaved" -mindepth 2 -type f 2>/dev/null | head -n 200 | while IFS= read -r version; do
  if [ ! -f "$version" ]; then continue; fi
  notebook=/${version#"$unsaved"/*/}
  status=0
  timeout 1 test -e "$notebook" || status=$?
  printf 'ATELIER-UNSAVED\t%s\t%s\t%s\n' "$(newest "$version")" "$status" "${version#"$unsaved"/}"
done
# Searches the folders in the arguments, for at most $1 seconds.
search() {
  seconds=$1
  shift
  timeout "$seconds" find "$@" -xdev -mindepth 1 -maxdepth 4 \
    \( -type d \( -name '.?*' ! -name .git -o -name node_modules -o -name __pycache__ -o -name site-packages -o -name venv \) -prune \) \
    -o \( -name .git -prune -print \) -o \( -name '*.Rproj' -type f -print \) 2>/dev/null | head -n 200 |
    while IFS= read -r found; do
      case "$found" in ./*) found=$HOME/${found#./} ;; esac
      case "$found" in
        */.git) git_project "$found" ;;
        *) rstudio_project "$found" ;;
      esac
    done
}
search 8 .
link_teams "$HOME"
set --
for team in ${GIVEN_TEAMS:+"$GIVEN_TEAMS"/*}; do
  if [ $# -lt 50 ] && is_member "$team"; then set -- "$@" "$team" && tell team "$team" "$(newest "$team")" ''; fi
done
if [ $# -gt 0 ]; then search 4 "$@"; fi
# shellcheck disable=SC2010 # Sorts by time, and accepts only plain names.
for note in $(ls -t .jupyter/lab/workspaces 2>/dev/null | grep '^[A-Za-z0-9._-]*$' | head -n 5); do
  if [ ! -f ".jupyter/lab/workspaces/$note" ]; then continue; fi
  printf 'ATELIER-JUPYTER\t%s\t' "$(newest ".jupyter/lab/workspaces/$note")"
  head -c 65536 ".jupyter/lab/workspaces/$note" | tr -d '\n\r'
  printf '\n'
done
noted() {
  # shellcheck disable=SC2012 # Sorts by time.
  ls -t "$@" 2>/dev/null | head -n 50 | while IFS= read -r note; do
    if [ -f "$note" ]; then printf '%s\n' "$note"; fi
  done
}
noted .local/share/atelier/vscode/opened/*.json .local/share/code-server/coder.json | while IFS= read -r note; do
  vscode_folder "$note" "$(head -c 8192 "$note" | sed -n 's,.*"folder": *"\(/[^"\\]*\)".*,\1,p' | head -n 1)"
done
noted .local/share/code-server/User/workspaceStorage/*/workspace.json \
  .vscode-server/data/User/workspaceStorage/*/workspace.json .config/Code/User/workspaceStorage/*/workspace.json |
  while IFS= read -r note; do
    vscode_folder "$note" "$(head -c 8192 "$note" |
      sed -n 's,.*"folder": *"[a-z-]*://[^/"]*\(/[^"\\]*\)".*,\1,p' | head -n 1 | sed 's/%20/ /g')"
  done
for list in .local/share/rstudio/projects_settings/last-project-path .local/share/rstudio/monitored/lists/project_mru \
  .rstudio/projects_settings/last-project-path .rstudio/monitored/lists/project_mru; do
  if [ ! -f "$list" ]; then continue; fi
  head -n 50 "$list" | while IFS= read -r project || [ -n "$project" ]; do
    project=${project%%"$tab"*}
    # shellcheck disable=SC2088 # RStudio writes the tilde.
    case "$project" in
      '~/'*) rstudio_project "$HOME/${project#??}" ;;
      /*) rstudio_project "$project" ;;
    esac
  done
done
echo ATELIER-PROJECTS-END
