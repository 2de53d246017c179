# shellcheck shell=sh
# Says if the #SBATCH lines of the job's file $1 are not those that the job got. GIVEN_DIRECTIVES is the hash of the lines that
# apply (digestOf in directives.ts), `unread` if the node could not read the file, and empty if none apply.
# shellcheck disable=SC2154
case "$GIVEN_DIRECTIVES" in
  '' | unread)
    if [ -n "$(LC_ALL=C sed -n -e '1{/#!/d;}' -e '/^[[:space:]]*[^#[:space:]]/q' -e '/^#SBATCH/p' <"$text")" ]; then
      [ -z "$GIVEN_DIRECTIVES" ] ||
        give_up 126 "The #SBATCH lines of $1 were not applied, because your files did not respond at the submission. Run the job again."
      if grep -qE '^#SBATCH(.*[[:blank:]])?(--array|-a)' -- "$text" && [ "${ATELIER_ALLOW_FALLBACK:-}" != yes ]; then
        refuse_fallback "$1 asks for an array, but would run only once here."
      fi
      warn "The #SBATCH lines of $1 have no effect on this job. They apply only on Slurm, if Atelier can read them at the submission."
    fi
    ;;
  *)
    if [ "$(head -c "$GIVEN_HEAD_BYTES" <"$text" | LC_ALL=C grep -a '^#SBATCH' | sha256sum)" != "$GIVEN_DIRECTIVES  -" ]; then
      warn "The #SBATCH lines of $1 have changed since the submission. The earlier lines apply to this job."
    fi
    ;;
esac
