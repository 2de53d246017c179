# shellcheck shell=bash disable=SC1090,SC1091
# Runs in the bash of a job before the copy of its script, and gives that copy the name of the user's file $1. Bash lets a program
# set BASH_SOURCE only if its environment had such a variable. Startup files would find it empty, so they are read here.
exec 9<&-
BASH_ARGV0=$1
shift
unset BASH_SOURCE ATELIER_PRELUDE
BASH_SOURCE=("$0")
if [ -n "$ATELIER_BASH_ENV" ]; then export BASH_ENV="$ATELIER_BASH_ENV"; fi
unset ATELIER_BASH_ENV
if shopt -q login_shell; then
  . /etc/profile || :
  if [ -r ~/.bash_profile ]; then . ~/.bash_profile; elif [ -r ~/.bash_login ]; then . ~/.bash_login; else . ~/.profile; fi || :
fi
if [ -r "${BASH_ENV:-}" ]; then . "$BASH_ENV" || :; fi
