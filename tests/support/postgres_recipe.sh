#!/usr/bin/env bash
# Two throwaway PostgreSQL hosts, db1 and db2, that run the code blocks of docs/operations/postgresql-recovery.md.
#
# Starts db1 with the database `ledger` of the ordinary user `attestry`, and prints the directory of the socket that stands
# for db.example.com. It then reads lines of the form `HOST COMMAND` from standard input, and answers `done` to each:
#
#   # TITLE   runs the page's block that starts with this comment
#   serve     points db.example.com at the host
#   lose      crashes the server, and deletes its data
#   mark      takes the present moment as the page's point in time
#   archive   waits until everything that is committed is in the archive
#
# At the end of input, which includes the death of its parent, it stops the servers and deletes everything.
set -euo pipefail

page=$(cat "$(dirname "$0")/../../docs/operations/postgresql-recovery.md")
bin=$(find /usr/lib/postgresql -path '*/bin/initdb' 2>/dev/null | sort -V | tail -n 1 || true)
bin=${bin:-$(command -v initdb)} || { echo "missing: initdb. Install PostgreSQL (Debian: postgresql)." >&2; exit 1; }
command -v pgbackrest >/dev/null || { echo "missing: pgbackrest. Install pgBackRest (Debian: pgbackrest)." >&2; exit 1; }
# Not inside TMPDIR, which the servers' user may be unable to enter.
case "${TMPDIR:-}" in /dev/shm/*) parent=/dev/shm ;; *) parent=/tmp ;; esac
home=$(mktemp -d "$parent/attestry-postgres.XXXXXX")
cd "$home"
mkdir db1 db2
echo '\set ON_ERROR_STOP on' >.psqlrc
# PostgreSQL refuses to run as root.
owner=()
if [ "$(id -u)" = 0 ]; then
    owner=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
    chown -R nobody "$home"
fi

# Runs shell commands as the database's user on a host. A host is a directory with a socket, data and pgBackRest's files.
on() {
    local host=$home/$1
    "${owner[@]}" env -i -C "$host" PATH="$(dirname "$bin"):$PATH" HOME="$home" PSQLRC="$home/.psqlrc" \
        PGDATA="$host/data" PGHOST="$host" PGUSER=postgres \
        PGBACKREST_CONFIG="$host/pgbackrest.conf" PGBACKREST_PG1_SOCKET_PATH="$host" PGBACKREST_PG1_USER=postgres \
        PGBACKREST_LOCK_PATH="$host" PGBACKREST_LOG_PATH="$host" PGBACKREST_SPOOL_PATH="$host" \
        timeout --foreground 150 bash -euc "$2" >>log 2>&1 </dev/null
}

# Prints the page's block that starts with the comment $2, with this test's addresses and paths on host $1. A standby copies
# the other host.
block() {
    local other=db1
    [ "$1" = db2 ] || other=db2
    awk -v title="$2" '
        { sub(/^ +/, "") }
        $0 == title { is_found = 1; is_inside = 1 }
        /^```/ { is_inside = 0 }
        is_inside { print }
        END { if (!is_found) { print "the page has no block " title >"/dev/stderr"; exit 1 } }' <<<"$page" |
        sed -e "s|db1.example.com|$home/$other|" -e "s|/mnt/backups/pgbackrest|$home/repository|" \
            -e "s|/var/lib/postgresql/15/main|$home/$1/data|" -e "s|--target='[^']*'|--target='${mark:-}'|"
}

finish() {
    [ $? = 0 ] || tail -n 40 log >&2
    for host in db1 db2; do on "$host" 'pg_ctl stop -m immediate' || true; done
    rm -rf "$home"
}
trap finish EXIT
trap 'exit 1' INT TERM PIPE

for host in db1 db2; do block "$host" '# /etc/pgbackrest/pgbackrest.conf' >"$host/pgbackrest.conf"; done
chmod a+r .psqlrc ./*/pgbackrest.conf
# The socket's directory is relative to the data directory, so a copy of these settings suits the other host too.
on db1 "initdb -U postgres -E UTF8 --locale C --no-sync --auth-local trust --auth-host reject
    printf '%s\n' \"unix_socket_directories = '..'\" \"listen_addresses = ''\" >>data/postgresql.conf
    pg_ctl start
    createuser attestry
    createdb --owner attestry ledger"
ln -s db1 db
echo "$home/db"

while read -r host command; do
    case "$command" in
        '# '*)
            commands=$(block "$host" "$command")
            on "$host" "$commands"
            ;;
        serve) ln -sfn "$host" db ;;
        lose) on "$host" 'pg_ctl stop -m immediate; rm -r data' ;;
        mark)
            # pgBackRest compares whole seconds when it looks for a backup that ended before this time.
            second=$(date +%s)
            while [ "$(date +%s)" = "$second" ]; do sleep 0.1; done
            mark=$(date -u '+%F %T.%6N+00')
            ;;
        archive) on "$host" 'pgbackrest --stanza=attestry check' ;;
        *) echo "unknown command: $command" >&2 && exit 1 ;;
    esac
    echo done
done
