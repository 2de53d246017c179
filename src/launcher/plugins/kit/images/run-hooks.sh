# shellcheck shell=bash source=/dev/null
# Runs the hooks of Jupyter's docker-stacks as their entrypoint does, and prints the commands that give another shell the same
# variables. That entrypoint itself needs the image's own account. What the hooks print goes to standard error.
declare -A atelier_before
for atelier_name in $(compgen -e); do atelier_before[$atelier_name]=${!atelier_name}; done

exec 7>&1 >&2
for atelier_hook in /usr/local/bin/start-notebook.d/* /usr/local/bin/before-notebook.d/*; do
  if [[ $atelier_hook = *.sh ]]; then . "$atelier_hook" 7>&-; elif [ -x "$atelier_hook" ]; then "$atelier_hook" 7>&-; fi
  # With `||` after a hook, bash would ignore the hook's own `set -e`.
  case $? in 0) ;; *) echo "atelier: Warning: The hook $atelier_hook of the image has failed." ;; esac
  set +eu
done

IFS=$'\n' atelier_quote="'\\''"
{
  for atelier_name in $(compgen -e); do
    case $atelier_name in _ | PWD | OLDPWD | SHLVL) continue ;; esac
    [ "${atelier_before[$atelier_name]+set}${atelier_before[$atelier_name]}" != "set${!atelier_name}" ] || continue
    printf "export %s='%s'\n" "$atelier_name" "${!atelier_name//\'/"$atelier_quote"}"
  done
  for atelier_name in "${!atelier_before[@]}"; do [ -n "${!atelier_name+set}" ] || echo "unset $atelier_name"; done
  echo ATELIER_HOOKS=done
} >&7
