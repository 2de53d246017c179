# shellcheck shell=sh
# Decides how R starts in a folder that other accounts can change. An open project would run its startup files, its Python
# and Git with the repository's configuration. So without the user's trust, the folder is only the working directory.
. ../../../environments/trust.sh
. ../../../environments/r/shared-renv.sh
home=$HOME
notes=$RSTUDIO_DATA_HOME/projects_settings
forget_project() { rm -f -- "$notes/next-session-project" "$notes/switch-to-project" "$notes/last-project-path"; }
start_without_project() {
  forget_project
  unset RS_INITIAL_PROJECT
  export RS_INITIAL_WD="$start"
}
if [ -n "${RS_INITIAL_WD:-}" ]; then forget_project; fi

# In the order in which rsession looks for its project.
project=${RS_INITIAL_PROJECT:-}
for name in next-session-project switch-to-project last-project-path; do
  if [ -z "$project" ] && [ -f "$notes/$name" ]; then IFS= read -r project <"$notes/$name"; fi
done
case "$project" in \~/*) project=$home${project#?} ;; /*) ;; *) project= ;; esac
start=${project:-${RS_INITIAL_WD:-$home}}
if [ ! -d "$start" ]; then start=${start%/*}; fi

# RStudio refuses a project in a folder that the user cannot change, and would start in the home after an error.
if [ -n "$project" ] && [ -x "$start" ] && [ ! -w "$start" ]; then start_without_project; fi
share_renv_library "$start"

if is_shared "$start"; then
  # The history and unsaved text stay in the home, where colleagues neither read nor overwrite them.
  private=$home/.local/share/atelier/rstudio-projects/$(printf %s "$real" | cksum | tr ' ' -)
  (umask 077 && mkdir -p -- "$private/state")
  export R_HISTFILE="${R_HISTFILE:-$private/history}"
  if ! is_trusted; then
    if [ -n "$project" ]; then ask_for_trust "$real"; fi
    start_without_project
    skip_r_startup_files
    # R restores a saved session instead of .RData, and this option would discard that session's variables.
    for saved in "$RSTUDIO_DATA_HOME"/sessions/active/*/suspended-session-data; do [ ! -d "$saved" ] || break; done
    if [ -e "$real/.RData" ] && [ ! -d "$saved" ]; then set -- "$@" --r-restore-workspace=0; fi
  elif [ -n "$project" ]; then
    state=$real/.Rproj.user/$(sed -n 's/.*"context_id": *"\([[:alnum:]]*\)".*/\1/p' "$RSTUDIO_DATA_HOME/rstudio-server.json")
    (
      # In a group's folder, the next colleague must be able to add to these.
      if [ -g "$real" ]; then umask g+w; fi
      mkdir -p -- "$real/.Rproj.user/shared/notebooks" && [ ! -e "$state" ] && ln -sn -- "$private/state" "$state"
    ) 2>/dev/null
  fi
fi
