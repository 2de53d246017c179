#!/bin/bash
# Tells the journal what a job was given. Arguments: the version of its text, and its parameter.
digest() { printf %s "$1" | sha256sum | cut -c1-12; }
token=missing
[ -s "${AWS_CONFIG_FILE-}" ] && [ -s "${ATELIER_CREDENTIAL_DIR-}/lake" ] && token=present
echo "$EPOCHREALTIME $LAB_PROGRAM result $1 $(digest "$2") $(digest "${LAB_KEY-}") $(digest "${LAB_SECRET-}") $token" >>"${0%/*}/journal"
