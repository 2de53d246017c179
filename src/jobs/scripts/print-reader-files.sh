# shellcheck shell=sh
# Prints for reader-files.ts whether a notebook has ended early, and which files of each pattern its job has written.
. ./reader-files.sh

record=$(reader_record)
if [ -e "$record.early" ]; then echo early; fi
if [ -f "$record" ] && cd -- "$GIVEN_FOLDER" 2>/dev/null; then
  eval "set -- $GIVEN_PATTERNS"
  for pattern; do
    echo pattern
    print_matches "$pattern" | grep -avxF -f "$record" | head -n "$GIVEN_MAX_LINES"
  done
fi
echo end
