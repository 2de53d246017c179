# shellcheck shell=sh
# Prints a line for each project and each unsaved notebook of the user who runs it. It searches the home
# directory first, because other paths may be on a file system that does not respond.
. ../../ides/team-links.sh
LC_ALL=C
export LC_ALL
cd -- "$HOME" || exit 0
tab=$(printf '\t')
exec 4>&1
# Describes a project of the kind $1 in the folder $2, with the branch $3. The other arguments are the files whose times say
# when it was last used. Call it within `with_times`, which gets their names.
tell() {
  kind=$1 project_folder=$2 project_branch=$3
  shift 3
  if [ "$project_folder" = "$HOME" ]; then return 0; fi
  case "$project_folder$project_branch" in *[[:cntrl:]]*) return 0 ;; esac
  case "$*" in *[[:cntrl:]]*) set -- ;; esac
  # A folder of a team has one name here, the one that the IDEs show.
  link=$HOME/teams/${project_folder#"$GIVEN_TEAMS"/}
  # shellcheck disable=SC3013 # dash, bash and BusyBox have it.
  if [ -n "$GIVEN_TEAMS" ] && [ "$link" -ef "$project_folder" ]; then project_folder=$link; fi
  fields=
  for file; do fields=$fields$tab$file; done
  printf 'ATELIER-PROJECT\t%s\t%s\t%s%s\n' "$kind" "$project_folder" "$project_branch" "$fields" >&4
  printf '%s\n' "$@"
}
# Runs a command that describes projects, and then prints the times of all their files with one process.
with_times() (
  files=$("$@")
  set -f
  IFS='
'
  # shellcheck disable=SC2086 # Splits the lines.
  if [ -n "$files" ]; then exec stat -c "ATELIER-TIME$tab%Y$tab%n" -- $files 2>/dev/null; fi
)
time_of() { stat -c %Y -- "$1" 2>/dev/null; }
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
  tell git "$folder" "$branch" "$git/index" "$git/HEAD" "$git/logs/HEAD"
}
with_git() {
  tell "$@"
  if [ -e "$2/.git" ]; then git_project "$2/.git"; fi
}
rstudio_project() {
  if [ ! -f "$1" ]; then return 0; fi
  with_git rstudio "${1%/*}" '' "$1" "${1%/*}/.Rproj.user"
}
vscode_folder() {
  case "$2" in *%*) return 0 ;; /*) ;; *) return 0 ;; esac
  if [ -d "$2" ]; then with_git vscode "$2" '' "$1"; fi
}
# src/ides/jupyter/atelier_output/unsaved.py writes <folder>/<page>/<path of the notebook>.
unsaved=.local/share/atelier/jupyter/unsaved
find "$unsaved" -mindepth 2 -type f 2>/dev/null | head -n 200 | while IFS= read -r version; do
  if [ ! -f "$version" ]; then continue; fi
  notebook=/${version#"$unsaved"/*/}
  status=0
  timeout 1 test -e "$notebook" || status=$?
  printf 'ATELIER-UNSAVED\t%s\t%s\t%s\n' "$(time_of "$version")" "$status" "${version#"$unsaved"/}"
done
# Searches the folders in the arguments, for at most $1 seconds.
search() {
  seconds=$1
  shift
  timeout "$seconds" find "$@" -xdev -mindepth 1 -maxdepth 4 \
    \( -type d \( -name '.?*' ! -name .git -o -name node_modules -o -name __pycache__ -o -name site-packages -o -name venv \) -prune \) \
    -o \( -name .git -prune -print \) -o \( -name '*.Rproj' -type f -print \) 2>/dev/null | head -n 1000 |
    while IFS= read -r found; do
      case "$found" in ./*) found=$HOME/${found#./} ;; esac
      case "$found" in
        */.git) git_project "$found" ;;
        *) rstudio_project "$found" ;;
      esac
    done
}
team_projects() {
  for team in ${GIVEN_TEAMS:+"$GIVEN_TEAMS"/*}; do
    if [ $# -lt 50 ] && is_member "$team"; then set -- "$@" "$team" && tell team "$team" '' "$team"; fi
  done
  if [ $# -gt 0 ]; then search 4 "$@"; fi
}
with_times search 8 .
link_teams "$HOME"
with_times team_projects
# shellcheck disable=SC2010 # Sorts by time, and accepts only plain names.
for note in $(ls -t .jupyter/lab/workspaces 2>/dev/null | grep '^[A-Za-z0-9._-]*$' | head -n 5); do
  if [ ! -f ".jupyter/lab/workspaces/$note" ]; then continue; fi
  printf 'ATELIER-JUPYTER\t%s\t' "$(time_of ".jupyter/lab/workspaces/$note")"
  head -c 65536 ".jupyter/lab/workspaces/$note" | tr -d '\n\r'
  printf '\n'
done
# Describes the folders in the newest of VS Code's notes, which are the arguments after $1. That sed program gets the name of
# a note, a tab and its value of "folder". It prints the line with a path as the value.
vscode_projects() {
  to_path=$1
  shift
  # shellcheck disable=SC2012 # Sorts by time.
  ls -t "$@" 2>/dev/null | head -n 50 | while IFS= read -r note; do
    if [ -f "$note" ]; then printf '%s\0' "$note"; fi
  done | xargs -0 -r grep -aHos -m 1 '"folder": *"[^"\\]*"' |
    sed -n -e "s,:\"folder\": *\"\\(.*\\)\"\$,$tab\\1," -e "$to_path" |
    while IFS=$tab read -r note path; do vscode_folder "$note" "$path"; done
}
rstudio_projects() {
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
}
with_times vscode_projects p .local/share/atelier/vscode/opened/*.json .local/share/code-server/coder.json
with_times vscode_projects "s/%20/ /g; s,${tab}[a-z-]*://[^/]*,$tab,p" .local/share/code-server/User/workspaceStorage/*/workspace.json \
  .vscode-server/data/User/workspaceStorage/*/workspace.json .config/Code/User/workspaceStorage/*/workspace.json
with_times rstudio_projects
echo ATELIER-PROJECTS-END
