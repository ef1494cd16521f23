//! seccomp filters. Each function returns whether the kernel enforces its filter.

use std::collections::BTreeMap;

use libc::c_long;
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule,
};

/// What memory, threads and open pipes need.
const COMPUTING: &[c_long] = &[
    libc::SYS_brk,
    libc::SYS_clock_gettime,
    libc::SYS_clock_nanosleep,
    libc::SYS_close,
    libc::SYS_exit,
    libc::SYS_exit_group,
    libc::SYS_futex,
    libc::SYS_getpid,
    libc::SYS_getrandom,
    libc::SYS_gettid,
    libc::SYS_madvise,
    libc::SYS_mmap,
    libc::SYS_mprotect,
    libc::SYS_mremap,
    libc::SYS_munmap,
    libc::SYS_nanosleep,
    libc::SYS_read,
    libc::SYS_restart_syscall,
    libc::SYS_rseq,
    libc::SYS_rt_sigaction,
    libc::SYS_rt_sigprocmask,
    libc::SYS_rt_sigreturn,
    libc::SYS_sched_getaffinity,
    libc::SYS_sched_yield,
    libc::SYS_set_robust_list,
    libc::SYS_sigaltstack,
    libc::SYS_write,
    libc::SYS_writev,
];

/// What would reach the network, another process or the kernel's keys.
const ESCAPES: &[c_long] = &[
    libc::SYS_add_key,
    libc::SYS_bpf,
    libc::SYS_connect,
    libc::SYS_io_uring_setup,
    libc::SYS_keyctl,
    libc::SYS_mount,
    libc::SYS_perf_event_open,
    libc::SYS_pidfd_getfd,
    libc::SYS_process_vm_readv,
    libc::SYS_process_vm_writev,
    libc::SYS_ptrace,
    libc::SYS_request_key,
    libc::SYS_setns,
    libc::SYS_unshare,
    libc::SYS_userfaultfd,
];

/// System calls, each with the rules of which one must match. Without rules, every call matches.
type Rules = BTreeMap<c_long, Vec<SeccompRule>>;

/// Allows [`COMPUTING`], new threads and signals to itself. Anything else looks unimplemented, which libraries expect.
pub(crate) fn allow_computing() -> bool {
    let rules = || {
        let (mut rules, thread) = (unconditional(COMPUTING), libc::CLONE_THREAD as u64);
        rules.insert(libc::SYS_clone, vec![argument(0, SeccompCmpOp::MaskedEq(thread), thread)?]);
        rules.insert(
            libc::SYS_tgkill,
            vec![argument(0, SeccompCmpOp::Eq, std::process::id().into())?],
        );
        Some(rules)
    };
    rules()
        .and_then(|rules| {
            apply(rules, SeccompAction::Allow, SeccompAction::Errno(libc::ENOSYS as u32))
        })
        .is_some()
}

/// Denies [`ESCAPES`] and sockets, except perhaps Unix stream sockets.
pub(crate) fn deny_escapes(has_sockets: bool) -> bool {
    let rules = || {
        let mut rules = unconditional(ESCAPES);
        // A datagram needs no connection. The mask leaves out the flags, and covers raw sockets too.
        let datagram =
            argument(1, SeccompCmpOp::MaskedEq(libc::SOCK_DGRAM as u64), libc::SOCK_DGRAM as u64)?;
        let denied = vec![argument(0, SeccompCmpOp::Ne, libc::AF_UNIX as u64)?, datagram.clone()];
        rules.insert(libc::SYS_socket, if has_sockets { denied } else { Vec::new() });
        rules.insert(libc::SYS_socketpair, vec![datagram]);
        Some(rules)
    };
    rules()
        .and_then(|rules| {
            apply(rules, SeccompAction::Errno(libc::EACCES as u32), SeccompAction::Allow)
        })
        .is_some()
}

fn unconditional(calls: &[c_long]) -> Rules {
    calls.iter().map(|call| (*call, Vec::new())).collect()
}

fn argument(position: u8, comparison: SeccompCmpOp, value: u64) -> Option<SeccompRule> {
    SeccompRule::new(vec![
        SeccompCondition::new(position, SeccompCmpArgLen::Dword, comparison, value).ok()?,
    ])
    .ok()
}

fn apply(rules: Rules, on_match: SeccompAction, otherwise: SeccompAction) -> Option<()> {
    #[allow(clippy::useless_conversion, reason = "the numbers have 32 bits on some targets")]
    let rules = rules.into_iter().map(|(call, rules)| (call.into(), rules)).collect();
    let filter =
        SeccompFilter::new(rules, otherwise, on_match, std::env::consts::ARCH.try_into().ok()?)
            .ok()?;
    seccompiler::apply_filter(&BpfProgram::try_from(filter).ok()?).ok()
}
