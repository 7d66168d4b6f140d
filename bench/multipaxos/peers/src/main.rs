//! Prints the proposals per CPU-second of a crate and the peak memory in KiB, in the loop of bench/raft/harness:
//! three nodes run in turns. Each gets its messages, the leader also new proposals, and then it writes and sends.
//!
//!     peers omnipaxos|quepaxa BYTES IN-FLIGHT SECONDS

mod omni;
mod que;

const PAYLOADS: usize = 4096;
const COMPACT_EVERY: usize = 4096;
const TRAILING: usize = 1024;
const CHUNK: usize = 8192;
const TRIAL_SECONDS: f64 = 0.15;

/// Shared and never copied or counted, like a string in Go.
type Payload = &'static [u8];

/// Checks that each proposal is applied once, in order.
#[derive(Default)]
struct Application {
    applied: usize,
    compacted: usize,
}

impl Application {
    fn apply(&mut self, data: &[u8]) {
        assert_eq!(data[..8], ((self.applied % PAYLOADS) as u64).to_le_bytes());
        self.applied += 1;
    }

    fn takes_snapshot(&mut self) -> bool {
        let due = self.applied - self.compacted >= COMPACT_EVERY;
        if due {
            self.compacted = self.applied;
        }
        due
    }
}

trait Cluster {
    /// Runs one burst of a node. Node 0 leads.
    fn burst(&mut self, node: usize, proposals: &[Payload], app: &mut Application);
}

fn cpu() -> f64 {
    let mut t = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: t is valid for writes.
    assert_eq!(unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &mut t) }, 0);
    t.tv_sec as f64 + t.tv_nsec as f64 / 1e9
}

fn measure(mut cluster: impl Cluster, payloads: &[Payload], in_flight: usize, seconds: f64) -> f64 {
    let mut apps: [Application; 3] = Default::default();
    for turn in 0..60 {
        cluster.burst(turn % 3, &[], &mut apps[turn % 3]);
    }
    let mut proposed = 0;
    let mut run = || {
        let (end, mut rounds) = (proposed + CHUNK, 0);
        while apps[0].applied < end {
            let new = end.min(apps[0].applied + in_flight) - proposed;
            cluster.burst(0, &payloads[proposed % PAYLOADS..][..new], &mut apps[0]);
            cluster.burst(1, &[], &mut apps[1]);
            cluster.burst(2, &[], &mut apps[2]);
            proposed += new;
            rounds += 1;
            assert!(rounds < 100 * CHUNK, "the leader makes no progress");
        }
        assert!(apps.iter().all(|a| a.applied + 2 * in_flight >= end), "a follower lags");
    };
    run();
    let (start, mut done) = (cpu(), 0);
    while cpu() - start < seconds {
        run();
        done += CHUNK;
    }
    done as f64 / (cpu() - start)
}

/// Measures the better of two settings, which a short trial of each selects.
fn with_better<S: Copy>(settings: [S; 2], seconds: f64, rate: impl Fn(S, f64) -> f64) -> f64 {
    let [a, b] = settings.map(|setting| rate(setting, seconds.min(TRIAL_SECONDS)));
    rate(if a >= b { settings[0] } else { settings[1] }, seconds)
}

/// Returns the largest resident size in KiB, or 0 if the system is not Linux. getrusage would include the parent's.
fn peak() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let size = status.split_whitespace().skip_while(|word| *word != "VmHWM:").nth(1);
    size.and_then(|word| word.parse().ok()).unwrap_or(0)
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let args: Vec<String> = std::env::args().collect();
    let [_, name, bytes, in_flight, seconds] = &args[..] else {
        return Err("expected omnipaxos|quepaxa BYTES IN-FLIGHT SECONDS".into());
    };
    let (bytes, in_flight, seconds): (usize, usize, f64) = (bytes.parse()?, in_flight.parse()?, seconds.parse()?);
    let payloads: Vec<Payload> = (0..PAYLOADS + in_flight)
        .map(|i| {
            let mut data = ((i % PAYLOADS) as u64).to_le_bytes().to_vec();
            data.resize(bytes.max(8), b'.');
            &*data.leak()
        })
        .collect();
    // Each crate has the better of two settings for its batches.
    let rate = match name.as_str() {
        "omnipaxos" => with_better([1, in_flight], seconds, |batch, time| measure(omni::Omni::new(batch), &payloads, in_flight, time)),
        "quepaxa" => with_better([8, 1], seconds, |slots, time| measure(que::Que::new(slots), &payloads, in_flight, time)),
        _ => return Err(format!("{name}: expected omnipaxos or quepaxa").into()),
    };
    println!("{rate} {}", peak());
    Ok(())
}
