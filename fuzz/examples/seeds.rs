//! Writes the synthetic files of the project's tests to `corpus/`, a folder a target: what fuzzing starts from.

use std::fs;
use std::path::Path;

use brooks_fuzz::MARK;

#[allow(dead_code)]
#[path = "../../tests/it/import_sessions/fixtures.rs"]
mod sessions;
#[allow(dead_code)]
#[path = "../../tests/it/import_tables/fixtures.rs"]
mod tables;
#[allow(dead_code)]
#[path = "../../tests/it/import_teams/fixtures.rs"]
mod teams;

/// Stands in for the fuzzer: the library is instrumented, and this program counts nothing.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_8bit_counters_init(_start: *const u8, _end: *const u8) {}

/// The same for the table of places.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_pcs_init(_start: *const usize, _end: *const usize) {}

/// The same for calls through pointers.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_trace_pc_indir(_callee: usize) {}

fn main() -> std::io::Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let put = |target: &str, name: &str, bytes: &[u8]| {
        let folder = root.join("corpus").join(target);
        fs::create_dir_all(&folder)?;
        fs::write(folder.join(name), bytes)
    };
    for (target, files) in [("claude_code", sessions::claude_session()), ("codex", sessions::codex_threads())] {
        for (place, file) in files.iter().enumerate() {
            put(target, &format!("alone-{place}"), &file.bytes)?;
        }
        let all: Vec<&[u8]> = files.iter().map(|file| &file.bytes[..]).collect();
        put(target, "together", &all.join(MARK.as_bytes()))?;
    }
    for (place, (target, bytes)) in tables::files().into_iter().enumerate() {
        put(target, &format!("by-hand-{place}"), &bytes)?;
    }
    // Not packed, so that no checksum stands in the way of a change.
    let entries = tables::log_entries();
    let header = entries[0].1.trim_end_matches('}');
    let log = format!("{header}}},\"samples\":[{},{}]}}", entries[1].1, entries[2].1);
    put("inspect", "unpacked", log.as_bytes())?;
    let columns = "start:ms=a,end:ms=b,agent=c,model=d,input_tokens=e";
    put("table", "mapped", format!("a,b,c,d,e\n1,2,ann,m,3\n2,9,bo,m,\n{MARK}{columns}").as_bytes())?;
    put("llm_teams", "folder", [teams::LOG, teams::TASKS, teams::RESULTS].join(MARK).as_bytes())?;
    put("llm_teams", "tables", [teams::RUNS, teams::EVENTS, teams::TASKS].join(MARK).as_bytes())?;
    for (target, folder, ending) in
        [("scenario", "../scenarios", ".yaml"), ("profile", "../scenarios/profiles", ".yaml"), ("baseline", "../baselines", ".json")]
    {
        for entry in fs::read_dir(root.join(folder))? {
            let path = entry?.path();
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if name.ends_with(ending) {
                put(target, &name, &fs::read(&path)?)?;
            }
        }
    }
    put("measurements", "times.csv", b"agents,makespan_s\n1,100\n2,55\n4,31\n8,24\n")?;
    put("measurements", "times.json", br#"[{"agents":1,"time":9},{"agents":2,"time":5},{"agents":4,"time":3}]"#)?;
    put("plan", "web-shop.md", &fs::read(root.join("../scenarios/plans/web-shop.md"))?)?;
    for (index, text) in brooks_fuzz::plans::SEEDS.iter().enumerate() {
        put("plan", &format!("format-{index}"), text.as_bytes())?;
    }
    put("part", "empty", &[0, 0, 0, 0])?;
    for (target, folder) in [("spans", "../tests/fixtures/spans"), ("native", "../traces")] {
        for entry in fs::read_dir(root.join(folder))? {
            let path = entry?.path();
            if path.is_dir() {
                continue;
            }
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            let bytes = fs::read(&path)?;
            if name.ends_with(".steps.jsonl") {
                put("native", &name, &bytes)?;
            } else if target == "spans" {
                put("otlp", &name, &bytes)?;
                put("observations", &name, &bytes)?;
            }
        }
    }
    Ok(())
}
