# shellcheck shell=bash
# Functions for building Linux programs that start on older distributions. The release scripts source this file.

readonly GLIBC_MIN=2.28

# Makes cargo compile C and link against that glibc, with conda-forge's compiler. It moves the target directory to a
# subfolder, because a change of compiler rebuilds everything. On other systems than Linux it does nothing.
use_portable_compiler() {
    local triple
    triple=$(rustc --print host-tuple)
    [[ $triple == *-linux-gnu ]] || return 0
    mkdir -p "${CARGO_TARGET_DIR:-$1/target}/portable"
    CARGO_TARGET_DIR=$(cd "${CARGO_TARGET_DIR:-$1/target}/portable" && pwd -P)
    export CARGO_TARGET_DIR

    local machine=${triple%%-*} prefix=$CARGO_TARGET_DIR/compiler
    if [ ! -f "$prefix/ready-$GLIBC_MIN" ]; then
        command -v micromamba >/dev/null || {
            echo "missing: micromamba, which fetches a compiler for glibc $GLIBC_MIN from conda-forge." >&2
            return 1
        }
        local platform=linux-${machine/x86_64/64} specs
        rm -rf "$prefix"
        micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
            "gxx_impl_$platform=14" "sysroot_$platform=$GLIBC_MIN" >&2
        # By default, this compiler makes programs look for libraries in its own folder.
        for specs in "$prefix"/lib/gcc/*/*/specs; do sed -i 's/%{!static:-rpath [^}]*}//' "$specs"; done
        touch "$prefix/ready-$GLIBC_MIN"
    fi
    local tool=$prefix/bin/$machine-conda-linux-gnu name=${triple//-/_}
    export "CC_$name=$tool-gcc" "CXX_$name=$tool-g++" "AR_$name=$tool-ar" "CARGO_TARGET_${name^^}_LINKER=$tool-gcc"
}

# Fails if a program needs a newer glibc, a library that a minimal system lacks, or a folder of the build machine.
check_portable() {
    [ "$(uname -s)" = Linux ] || return 0
    local program headers newest others
    for program in "$@"; do
        headers=$(LC_ALL=C readelf --wide --dynamic --version-info "$program") || return
        newest=$({ echo "$GLIBC_MIN" && sed -n 's/.*Name: GLIBC_\([^ ]*\).*/\1/p' <<<"$headers"; } | sort -V | tail -n 1)
        others=$(sed -n -E 's/.*\((NEEDED|RPATH|RUNPATH)\).*\[(.*)\]/\2/p' <<<"$headers" |
            grep -v -E '^(lib(c|m|dl|pthread|rt|util|gcc_s)|ld-linux[-a-z0-9_]*)\.so\.[0-9]+$' || true)
        if [ "$newest" != "$GLIBC_MIN" ]; then
            echo "error: $program needs glibc $newest, but must start with $GLIBC_MIN." >&2
            return 1
        elif [ -n "$others" ]; then
            echo "error: $program depends on ${others//$'\n'/, }, which other machines may lack." >&2
            return 1
        fi
    done
}
