#!/bin/bash
# Runs the page renderer for tests/processes.rs, and notes how much memory it has mapped once it has set its limits.
# The input begins with two lines: the program, and the file for the note.
read -r program
read -r note
exec "$program" "$@" < <(
    until grep -Eq '^Max open files +0 ' "/proc/$$/limits"; do
        kill -0 $$ || exit
        sleep 0.05
    done
    grep '^VmData:' "/proc/$$/status" >"$note"
    cat
)
