//! The worker's side: it confines itself, and then runs one job after another.

mod host;
mod tasks;

use std::{
    io::{self, BufReader, BufWriter, Read, Write},
    num::NonZeroUsize,
    sync::{Arc, mpsc},
    thread,
};

use attestry_sandbox::Confinement;

use self::host::Host;
use crate::wire::{self, Message, Order};

/// The hidden command that runs a worker.
pub const COMMAND: &str = "read-documents";

/// Readers recurse within their own limits, and unoptimized builds have large frames.
const STACK_BYTES: usize = 8 << 20;
/// More threads would each take memory from the process's limit.
pub(crate) const THREADS_MAX: usize = 8;

/// Confines this process, which must have only one thread, and serves until standard input ends.
///
/// # Errors
/// Limits that cannot be set, or threads that cannot be started.
pub fn serve_on_stdio(memory_bytes: u64, niceness: i32) -> io::Result<()> {
    let threads = threads();
    #[cfg(unix)]
    let _best_effort = rustix::process::nice(niceness);
    let _only_on_unix = niceness;
    // The message of a panic may quote a document.
    std::panic::set_hook(Box::new(|_| {}));
    attestry_sandbox::limit_self(memory_bytes)?;
    let confinement = attestry_sandbox::confine_self();
    serve((Box::new(io::stdin()), Box::new(io::stdout())), confinement, threads, || {
        std::process::exit(1)
    })
}

pub(crate) fn threads() -> usize {
    thread::available_parallelism().map_or(1, NonZeroUsize::get).min(THREADS_MAX)
}

/// The service's orders, and where messages go.
pub(crate) type Pipes = (Box<dyn Read + Send>, Box<dyn Write + Send>);

/// Serves until the input ends. A job that fails closes the output and calls `give_up`.
pub(crate) fn serve(
    (input, output): Pipes,
    confinement: Confinement,
    threads: usize,
    give_up: fn(),
) -> io::Result<()> {
    let host = Arc::new(Host::new(Box::new(BufWriter::with_capacity(64 << 10, output))));
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).stack_size(STACK_BYTES);
    let pool = pool.build().map_err(io::Error::other)?;
    let (jobs, queue) = mpsc::channel();
    let for_jobs = Arc::clone(&host);
    thread::Builder::new().spawn(move || {
        let host = for_jobs;
        for (setup, task) in queue {
            let run =
                std::panic::AssertUnwindSafe(|| pool.install(|| tasks::run(&host, setup, task)));
            let Ok(Ok(parts)) = std::panic::catch_unwind(run) else {
                host.close();
                return give_up();
            };
            let _ends_with_the_input =
                host.send(&Message::Done, &Vec::from_iter(parts.iter().map(Vec::as_slice)));
        }
    })?;
    let Confinement { landlock, seccomp } = confinement;
    host.send(&Message::Ready { landlock, seccomp }, &[])?;
    let mut input = BufReader::new(input);
    while let Ok((order, parts)) = wire::read_order(&mut input) {
        match order {
            Order::Start(setup, task) => drop(jobs.send((*setup, task))),
            Order::Reply(call, reply) => host.deliver(call, (reply, parts)),
        }
    }
    host.close();
    Ok(())
}
