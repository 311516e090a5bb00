//! Measures searches in Rust, for run.sh.
use std::time::{Duration, Instant};

const ROUNDS: u32 = 40;
const CALLS: u32 = 5000;

fn main() -> grapedb::Result<()> {
    let db = grapedb::Database::open("calls.grape")?;
    let points = db.collection("points");
    let mut query = [0f32; 128];
    query[0] = 1.0;
    let mut best = Duration::MAX;
    for _ in 0..ROUNDS {
        let start = Instant::now();
        for _ in 0..CALLS {
            points.search(&query[..]).limit(10).with_payload(false).run()?;
        }
        best = best.min(start.elapsed());
    }
    println!("{}", best.as_secs_f64() * 1e6 / f64::from(CALLS));
    Ok(())
}
