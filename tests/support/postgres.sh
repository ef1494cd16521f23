#!/usr/bin/env bash
# A throwaway PostgreSQL server. Usage: postgres.sh [PORT]
#
# Prints the directory of its Unix socket. With PORT it also listens on 127.0.0.1, for TLS only, with the certificate
# server.crt in that directory. It then reads a command or SQL from standard input, a line each, and answers `done`.
# `stop` is a crash, and `start` follows it. `standby` adds a synchronous standby on the socket of port 1, and `replica` an
# asynchronous one. `detach` ends its replication. `promote` crashes the server, deletes its data and puts the standby at
# its address. `recertify` restarts the server with a new certificate.
# At the end of input, which includes the death of its parent, it stops the server and deletes everything.
set -euo pipefail

bin=$(find /usr/lib/postgresql -path '*/bin/initdb' 2>/dev/null | sort -V | tail -n 1 || true)
bin=${bin:-$(command -v initdb)} || { echo "missing: initdb. Install PostgreSQL (Debian: postgresql)." >&2; exit 1; }
bin=$(dirname "$bin")
# Not inside TMPDIR, which the server's user may be unable to enter.
case "${TMPDIR:-}" in /dev/shm/*) parent=/dev/shm ;; *) parent=/tmp ;; esac
home=$(mktemp -d "$parent/attestry-postgres.XXXXXX")
# PostgreSQL refuses to run as root.
owner=()
if [ "$(id -u)" = 0 ]; then
    owner=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
    chown nobody "$home"
fi
cd "$home"
port=${1:-5432}
server() { "${owner[@]}" "$bin/pg_ctl" -l log -w -t 120 -D "$@" >/dev/null </dev/null; }
control() { server data "$@"; }
sql() { "$bin/psql" -Xq -v ON_ERROR_STOP=1 -h "$home" -p "$port" -U postgres -c "$1" >/dev/null </dev/null; }
replica() {
    "${owner[@]}" "$bin/pg_basebackup" -h "$home" -p "$port" -U postgres -D standby -R -c fast --no-sync </dev/null
    server standby start -o "-p 1 -c listen_addresses=''"
}
certify() {
    "${owner[@]}" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=postgres.test \
        -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE -keyout server.key -out server.crt 2>/dev/null
}
trap 'for name in data standby; do server "$name" stop -m immediate 2>/dev/null || true; done; rm -rf "$home"' EXIT
trap 'exit 1' INT TERM PIPE

"${owner[@]}" "$bin/initdb" -D data -U postgres -E UTF8 --locale C --no-sync --auth-local trust --auth-host reject >/dev/null
settings=("unix_socket_directories = '$home'" "listen_addresses = ''" "max_connections = 300" "max_wal_size = 256MB")
if [ $# -gt 0 ]; then
    certify
    settings+=("listen_addresses = '127.0.0.1'" "port = $1" "ssl = on" "ssl_cert_file = '$home/server.crt'" "ssl_key_file = '$home/server.key'")
    printf '%s\n' "local all all trust" "hostssl all all 127.0.0.1/32 scram-sha-256" >data/pg_hba.conf
fi
printf '%s\n' "${settings[@]}" >>data/postgresql.conf
control start || { cat log >&2; exit 1; }
echo "$home"

while read -r line; do
    case "$line" in
        stop) control stop -m immediate ;;
        start) control start ;;
        recertify) control stop -m fast && certify && control start ;;
        replica) replica ;;
        detach) server standby restart -m fast -o "-p 1 -c listen_addresses='' -c primary_conninfo=''" ;;
        standby)
            replica
            sql "ALTER SYSTEM SET synchronous_standby_names = '*'"
            control stop -m fast && control start
            ;;
        promote)
            control stop -m immediate && rm -rf data
            server standby promote && server standby stop -m fast
            mv standby data && control start
            ;;
        *) sql "$line" ;;
    esac
    echo done
done
