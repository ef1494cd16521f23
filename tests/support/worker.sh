#!/bin/sh
# A worker that misbehaves as the file `mode` beside it says. The file `program` names the real one, and `starts` counts.
folder=$(dirname "$0")
echo >>"$folder/starts"
read -r mode <"$folder/mode"
read -r program <"$folder/program"
case "$mode" in
    real) exec "$program" "$@" ;;
    absent) exit 1 ;;
    once) echo real >"$folder/mode" ;;
    # One real worker, which gets its job only when the file `resume` exists.
    late)
        echo real >"$folder/mode"
        {
            dd bs=1 count=1 2>/dev/null
            : >"$folder/waiting"
            while [ -d "$folder" ] && [ ! -e "$folder/resume" ]; do sleep 0.1; done
            exec cat
        } | "$program" "$@"
        exit
        ;;
esac
printf '\0\0\0\1\0\0\0\54{"Ready":{"landlock":false,"seccomp":false}}'
head -c 4 >/dev/null
case "$mode" in
    abort) kill -ABRT $$ ;;
    once) kill -KILL $$ ;;
    spin) while :; do :; done ;;
    garbage) printf '\0\0\0\1\0\0\0\5hello' ;;
    huge) printf '\0\0\0\1\377\377\377\377' ;;
    # A well-formed scan of no file at all.
    empty) printf '\0\0\0\2\0\0\0\6"Done"\0\0\0\65[{"inputs":[],"read":[],"not_read":[],"findings":[]}]' ;;
    # A request for a file that is not part of the job.
    snoop) printf '\0\0\0\1\0\0\0\54{"Call":[0,{"Piece":{"file":9,"offset":0}}]}' ;;
esac
exec sleep 600
