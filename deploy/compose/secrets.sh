#!/bin/sh
# Creates a CA and the root key on the first run, and renews the nodes' certificates on every run.
set -eu
umask 077
cd /etc/skein/secrets

skein certificates --directory . --cluster demo \
  --node us/us-a=us-a,localhost,127.0.0.1 \
  --node eu/eu-a=eu-a,localhost,127.0.0.1 \
  --node ap/ap-a=ap-a,localhost,127.0.0.1

[ -s root.key ] || printf 'root.%s\n' "$(od -An -N32 -tx1 /dev/urandom | tr -d ' \n')" > root.key
