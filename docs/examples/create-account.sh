#!/bin/sh
# An example for launcher.account_program: creates a local account with a home and without a password.
# It is for a single server. In a cluster, create the account in a directory that all nodes use.
#   $1              the name of the account
#   standard input  JSON with the fields user, method, groups and claims
set -eu

name=$1
home=/home/$name

if [ -e "$home" ]; then
  echo "$home exists, and may contain the files of an earlier user. Move it away." >&2
  exit 1
fi

# The new account gets a group with its name. If that group exists, useradd fails, so a user named "docker" gains nothing.
useradd --user-group --create-home --home-dir "$home" --key HOME_MODE=0700 --shell /bin/bash -- "$name"
