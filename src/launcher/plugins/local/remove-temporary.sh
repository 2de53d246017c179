# shellcheck shell=sh
# Removes the folders in the arguments when no process has them as its TMPDIR. A job that sbatch has submitted inherits that
# variable, and may still run on this server.
for folder; do
  while grep -qszxF "TMPDIR=$folder" /proc/[0-9]*/environ; do sleep 10; done
  # A user may have mounted other files there.
  rm -rf --one-file-system -- "$folder"
done
