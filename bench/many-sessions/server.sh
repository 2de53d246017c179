# shellcheck shell=sh
# The first process of one server's pid namespace. Runs Launcher and node with the configuration in the folder $1. The
# other arguments are Atelier's command. While it waits, it also reaps processes that have lost their parent.
folder=$1
shift
for service in launcher node; do
  setsid "$@" "$service" --config "$folder/atelier.toml" >"$folder/$service.log" 2>&1 &
done
wait
