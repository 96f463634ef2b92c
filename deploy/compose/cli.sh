#!/bin/sh
# Runs a `skein` command with the root key.
set -eu
SKEIN_API_KEY=$(cat /etc/skein/secrets/root.key)
export SKEIN_API_KEY
exec skein "$@"
