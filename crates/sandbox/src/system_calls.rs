//! seccomp filters. Each function returns whether the kernel enforces its filter.

use std::collections::BTreeMap;

use libc::c_long;
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule, sock_filter,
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

/// What would reach the network, another process or the kernel's keys, or get past Landlock before Linux 6.2.
const ESCAPES: &[c_long] = &[
    libc::SYS_add_key,
    libc::SYS_bpf,
    libc::SYS_connect,
    libc::SYS_io_uring_setup,
    libc::SYS_keyctl,
    libc::SYS_kill,
    libc::SYS_mount,
    libc::SYS_perf_event_open,
    libc::SYS_pidfd_getfd,
    libc::SYS_pidfd_send_signal,
    libc::SYS_process_vm_readv,
    libc::SYS_process_vm_writev,
    libc::SYS_ptrace,
    libc::SYS_request_key,
    libc::SYS_rt_sigqueueinfo,
    libc::SYS_rt_tgsigqueueinfo,
    libc::SYS_setns,
    libc::SYS_tgkill,
    libc::SYS_tkill,
    libc::SYS_truncate,
    libc::SYS_unshare,
    libc::SYS_userfaultfd,
];

/// What changes a file's mode, owner, times or attributes, which Landlock does not cover.
const METADATA: &[c_long] = &[
    #[cfg(target_arch = "x86_64")]
    libc::SYS_chmod,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_chown,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_futimesat,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_lchown,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_utime,
    #[cfg(target_arch = "x86_64")]
    libc::SYS_utimes,
    libc::SYS_fchmod,
    libc::SYS_fchmodat,
    libc::SYS_fchown,
    libc::SYS_fchownat,
    libc::SYS_fremovexattr,
    libc::SYS_fsetxattr,
    libc::SYS_lremovexattr,
    libc::SYS_lsetxattr,
    libc::SYS_removexattr,
    libc::SYS_setxattr,
    libc::SYS_utimensat,
];

/// The first call that was added after Linux 6.5, `fchmodat2`. Such calls have the same numbers on all architectures.
const FIRST_UNREVIEWED: u32 = 452;
/// Requests of `fcntl` and `ioctl` that direct a file's signals at a process.
const F_SETOWN_EX: u64 = 15;
const OWNER_IOCTLS: [u64; 2] = [0x8901, 0x8902];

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

/// Denies [`ESCAPES`] and sockets, except perhaps Unix stream sockets. Changes of [`METADATA`] report success and do nothing,
/// because programs make them to their own temporary files.
pub(crate) fn deny_escapes(has_sockets: bool) -> bool {
    let rules = || {
        let mut rules = unconditional(ESCAPES);
        // A datagram needs no connection. The mask leaves out the flags, and covers raw sockets too.
        let datagram =
            argument(1, SeccompCmpOp::MaskedEq(libc::SOCK_DGRAM as u64), libc::SOCK_DGRAM as u64)?;
        let denied = vec![argument(0, SeccompCmpOp::Ne, libc::AF_UNIX as u64)?, datagram.clone()];
        rules.insert(libc::SYS_socket, if has_sockets { denied } else { Vec::new() });
        rules.insert(libc::SYS_socketpair, vec![datagram]);
        // Opening a file for reading can truncate it too.
        let (mask, flags) = ((libc::O_ACCMODE | libc::O_TRUNC) as u64, libc::O_TRUNC as u64);
        let truncating = |position| {
            let modes = [libc::O_RDONLY as u64, libc::O_ACCMODE as u64].into_iter();
            let rule = |mode| argument(position, SeccompCmpOp::MaskedEq(mask), flags | mode);
            modes.map(rule).collect::<Option<Vec<_>>>()
        };
        #[cfg(target_arch = "x86_64")]
        rules.insert(libc::SYS_open, truncating(1)?);
        rules.insert(libc::SYS_openat, truncating(2)?);
        rules.insert(libc::SYS_prlimit64, vec![argument(0, SeccompCmpOp::Ne, 0)?]);
        let requests = |all: [u64; 2]| {
            all.into_iter().map(|it| argument(1, SeccompCmpOp::Eq, it)).collect::<Option<Vec<_>>>()
        };
        rules.insert(libc::SYS_fcntl, requests([libc::F_SETOWN as u64, F_SETOWN_EX])?);
        rules.insert(libc::SYS_ioctl, requests(OWNER_IOCTLS)?);
        Some(rules)
    };
    let answer = |rules, errno| apply(rules, SeccompAction::Errno(errno), SeccompAction::Allow);
    let applied = [
        rules().and_then(|rules| answer(rules, libc::EACCES as u32)),
        answer(unconditional(METADATA), 0),
        // A filter cannot read its flags.
        answer(unconditional(&[libc::SYS_openat2]), libc::ENOSYS as u32),
        deny_unreviewed(),
    ];
    applied.iter().all(Option::is_some)
}

/// Makes newer calls look unimplemented, and those of the x32 ABI, whose numbers are higher still.
fn deny_unreviewed() -> Option<()> {
    let instruction = |code: u32, jf, k| sock_filter { code: code as u16, jt: 0, jf, k };
    let program = [
        instruction(libc::BPF_LD | libc::BPF_W | libc::BPF_ABS, 0, 0),
        instruction(libc::BPF_JMP | libc::BPF_JGE | libc::BPF_K, 1, FIRST_UNREVIEWED),
        instruction(libc::BPF_RET | libc::BPF_K, 0, libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32),
        instruction(libc::BPF_RET | libc::BPF_K, 0, libc::SECCOMP_RET_ALLOW),
    ];
    seccompiler::apply_filter(&program).ok()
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
