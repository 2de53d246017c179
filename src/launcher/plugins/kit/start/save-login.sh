# shellcheck shell=dash
# Prints the variables, the umask and the soft limits of a login shell as commands for sh.
unset OLDPWD SHLVL _
export -p
printf 'umask '
umask
for limit in c d l m n s t v; do
  printf 'ulimit 2>/dev/null -S -%s ' "$limit"
  ulimit -S "-$limit" 2>/dev/null || echo '>/dev/null'
done
echo ATELIER_LOGIN=saved
