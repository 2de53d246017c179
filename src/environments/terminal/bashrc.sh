# shellcheck shell=bash source=/dev/null
# With this file, a terminal of a session reads the files of a login shell and then enter.sh.
if [ -r /etc/profile ]; then . /etc/profile; fi
for file in ~/.bash_profile ~/.bash_login ~/.profile; do
  if [ -r "$file" ]; then . "$file"; break; fi
done
unset file
. "$ATELIER_DIRECTORY/enter"
if [ -s "$ATELIER_DIRECTORY/notice" ]; then cat "$ATELIER_DIRECTORY/notice"; fi
