//! Classifies a column by the words and units in its name.
//!
//! The aim is to find two columns in a table of benchmark results: the *team size*, such as `threads`, and the
//! *measure* of speed, such as `requests_per_second`. A *member* is one of the things that a team size counts, such as
//! a thread, a client or an agent.
//!
//! Each word list is a string of words that are separated by spaces. A word also matches its plural. In `has`, a word
//! also matches its spelling as two words: `teamsize` matches `team size`.

use std::sync::LazyLock;

use crate::problem::TimeUnit;
use crate::table::name_words::{is_listed, words};

/// The surest words for a team size: the number of concurrent requests, or of agents.
const CONCURRENCY: &str = "concurrency conc agent teammate teamsize";
/// Members that each send a request and wait for the reply.
const CLIENTS: &str = "concurrent user vuser vu vus client connection conn session terminal stream inflight iodepth qd";
/// Members that share a job.
const WORKERS: &str = "thread process processor proc rank core cpu vcpu gpu tpu node worker server replica instance \
    machine host device executor consumer producer writer reader goroutine pod shard locale worldsize poolsize \
    clustersize parallelism parallel np pe pes ntask numjob thd thrd nthr";
/// Words for the size of a batch of requests.
const BATCHES: &str = "batch batchsize bs bsz b npl pl";
/// Names that often mean a team size, but not always. The most likely list comes first.
const LOOSE_SIZES: [&str; 3] = ["p", "n load team", "size c j job task mpi omp tp dp partition slot depth"];
/// Words that only say that a column is a count or a setting.
const COUNT_WORDS: &str = "n nb nr num number of no count total max size level parameter param config arg used";
/// Words that may accompany the name of a team size without changing its meaning.
const QUALIFIERS: &str = "virtual active mpi omp openmp request req world pool cluster team in flight";

/// Words and units of a throughput.
const RATES: &str = "throughput tput thpt thrpt thruput goodput tps rps qps ips fps iops tpm tpmc nopm rpm opm \
    bandwidth bw busbw algbw mops kops mlups mbps gbps kbps reqps flops mflop gflop tflop pflop";
/// Things that a rate counts per second.
const COUNTED_THINGS: &str = "tok token req request op ops msg message tx txn transaction query queries row record item \
    event sample img image frame step iter it kb mb gb ib byte";
const TIMES: &str = "time makespan elapsed duration runtime walltime wall wallclock real";
/// Words that may accompany the name of the time of a whole job.
const WHOLE_JOB: &str = "total overall execution exec run running clock completion parallel taken in t tn n";
const LATENCIES: &str = "latency latencies lat response resp rt rtt e2e e2el";
/// Words for a part of the time, or for the time of something other than this team's job.
const TIME_PARTS: &str = "ttft first queue queued wait waiting init setup startup warmup baseline serial sequential seq \
    comm communication io cpu sys system user start end idle overhead delay think timeout gc connect compile";
/// Words for a value that was planned or predicted instead of measured.
const NOT_ACHIEVED: &str =
    "target offered arrival ideal expected theoretical predicted projected amdahl gustafson limit sla slo";
/// Words that may follow "per" in the rate of one member, as in `tokens_per_user`.
const MEMBERS: &str = "user request req client stream session connection conn agent thread core cpu gpu node rank \
    process proc worker device chip seq sequence slot replica instance watt dollar";
const MEANS: &str = "mean avg average";
const MEDIANS: &str = "median med p50 50th";
const REACHED: &str = "peak actual observed measured achieved effective";
const EXTREMES: &str = "min max minimum maximum best worst peak percentile pct";
const SPREADS: &str =
    "std stddev stdev sd dev deviation stderr sem se ci ci95 cv var variance spread iqr margin jitter";
const FAILURES: &str = "fail failed failure error err errored timeout ko unsuccessful non2xx 4xx 5xx dropped rejected";
const SUCCESSES: &str = "success successful succeeded ok completed";
const SHARES: &str = "percent pct percentage ratio fraction share";
/// Words for readings that are results, but not measures of speed.
const GAUGES: &str = "util utilization utilisation usage mem memory rss vram temp temperature power energy watt mhz \
    ghz efficiency eff hit miss loss accuracy actual observed measured achieved effective";
/// Words for the amount of work in a run.
const WORK: &str = "task request req prompt item row record op ops operation transaction query queries sample job \
    file element point cell particle atom dof unknown work workload problem grid matrix mesh size n nx completed batch";
/// Words for columns that tell repeated runs apart.
const REPETITIONS: &str = "run rep repetition repeat replication replicate trial seed iteration iter sample attempt \
    round try execution epoch step timestamp date datetime uuid pid";
/// Words that may accompany the name of a column that numbers the rows.
const NUMBERING: &str = "id idx index no nr num number unnamed random test";

// The results of `ColumnName::size_rank`, from the surest name to the least sure.
const RANK_PLAIN_CONCURRENCY: u8 = 0;
const RANK_CONCURRENCY: u8 = 1;
const RANK_PLAIN_CLIENTS: u8 = 2;
const RANK_CLIENTS: u8 = 3;
pub(super) const RANK_PLAIN_WORKERS: u8 = 4;
const RANK_WORKERS_IN_PLURAL: u8 = 5;
const RANK_BATCH_SIZE: u8 = 6;
/// The rank of the first list in `LOOSE_SIZES`. Each further list has the next rank.
const RANK_FIRST_LOOSE: u8 = 7;
/// The rank of the last list in `LOOSE_SIZES`.
pub(super) const RANK_LAST_LOOSE: u8 = 9;
const RANK_OTHER: u8 = 10;
/// What a column measures, in order of preference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Measure {
    Rate,
    Time,
    Speedup,
    /// A name that may mean a rate, such as `score`.
    Score,
    Latency,
    /// A time that may be only a part of the whole.
    PartialTime,
    /// The rate of one request or member, which is not the rate of all.
    MemberRate,
}

/// The name of a column, as words in lower case.
#[derive(Clone, Debug)]
pub(super) struct ColumnName {
    words: Vec<String>,
    /// True if the name has "per" and then a unit that another column counts, as `MB/s per port` beside `ports`.
    is_per_counted_unit: bool,
}

/// Returns the list of the units of time that make a name that of a time. `m`, `d` and `nano` more often name the
/// dimension of a problem or the size of a model.
fn time_units() -> &'static str {
    static LIST: LazyLock<String> = LazyLock::new(|| {
        let spellings = TimeUnit::ALL.iter().flat_map(|unit| unit.spellings()).copied();
        spellings.filter(|word| !is_listed(word, "m d nano")).collect::<Vec<_>>().join(" ")
    });
    &LIST
}

/// Returns true if `word` is in `list`, or is the plural of a listed word with more than two letters.
fn is_in(word: &str, list: &str) -> bool {
    let is_plural =
        |ending: &str| word.strip_suffix(ending).is_some_and(|stem| stem.len() > 2 && is_listed(stem, list));
    is_listed(word, list) || is_plural("s") || is_plural("es")
}

fn is_in_any(word: &str, lists: &[&str]) -> bool {
    lists.iter().any(|list| is_in(word, list))
}

/// Splits `nthreads` and `numthreads` into `num` and `threads`. Any other word stays whole.
fn split_count_prefix(word: &str) -> Vec<String> {
    let mut rests = ["num", "n"].iter().filter_map(|prefix| word.strip_prefix(prefix));
    // The rest must be a word for a member, so that `name` is not split.
    match rests.find(|rest| is_in_any(rest, &[CONCURRENCY, CLIENTS, WORKERS])) {
        Some(member) => vec!["num".to_owned(), member.to_owned()],
        None => vec![word.to_owned()],
    }
}

/// Returns true for a word that describes a measure, and so cannot be the name of a system.
fn is_measure_word(word: &str) -> bool {
    // `baseline` is in `TIME_PARTS`, but may well name one of the compared systems.
    if word == "baseline" {
        return false;
    }
    let other_words = "per speedup rate input output prompt prefill decode gen generation pp tg tpot itl agg aggregate";
    let lists =
        [RATES, COUNTED_THINGS, time_units(), TIMES, LATENCIES, TIME_PARTS, WHOLE_JOB, MEMBERS, EXTREMES, other_words];
    is_percentile(word) || is_in_any(word, &lists) || is_in_any(word, &[MEANS, MEDIANS])
}

/// Returns true for a number, and for a singular such as `run` or `index`.
fn is_numbering_word(word: &str) -> bool {
    word.parse::<u32>().is_ok() || [REPETITIONS, NUMBERING].iter().any(|list| is_listed(word, list))
}

/// Returns true for a high percentile such as `p95`, `99th` or `99`. The median does not count.
fn is_percentile(word: &str) -> bool {
    let digits = word.strip_prefix('p').or_else(|| word.strip_suffix("th")).unwrap_or(word);
    ["75", "90", "95", "98", "99", "999"].contains(&digits)
}

impl ColumnName {
    /// Splits a name: `numThreads` is "num threads", and `Requests/s` is "requests per s".
    pub(super) fn new(name: &str) -> ColumnName {
        let spelled_out = name.replace('/', " per ").replace('%', " percent ").replace('#', " num ");
        let words = words(&spelled_out).iter().flat_map(|word| split_count_prefix(word)).collect();
        ColumnName { words, is_per_counted_unit: false }
    }

    /// Records whether this name is "per" something that `count` counts, as `MB/s per port` is beside `ports`. Such a
    /// rate is not a total. `count` is the name of a column of whole numbers in the same table.
    pub(super) fn relate_to_count(&mut self, count: &ColumnName) {
        let words_after_per = self.words.windows(2).filter(|pair| pair[0] == "per").map(|pair| pair[1].as_str());
        // Words of one or two letters are ignored.
        let mut units = words_after_per.filter(|unit| unit.len() > 2 && !is_in_any(unit, &[time_units(), TIMES]));
        if units.any(|unit| count.has(unit)) && !count.is_repetition() {
            self.is_per_counted_unit = true;
        }
    }

    /// Returns true for a name such as `ops per thread`.
    fn is_per_member(&self) -> bool {
        let lists = [MEMBERS, CLIENTS, WORKERS, "lane channel teammate"];
        self.is_per_counted_unit || lists.iter().any(|list| self.has_pair("per", list))
    }

    /// Returns true if the name has a word of `list`, written as one word or as two.
    pub(super) fn has(&self, list: &str) -> bool {
        // Neither a single letter nor a unit of time is half of a word. `Tp_ms` is not the plural of `tpm`.
        let is_split_word = |pair: &[String]| {
            pair.iter().all(|word| word.len() > 1) && is_in(&pair.concat(), list) && !is_in(&pair[1], time_units())
        };
        self.words.iter().any(|word| is_in(word, list)) || self.words.windows(2).any(is_split_word)
    }

    fn has_any(&self, lists: &[&str]) -> bool {
        lists.iter().any(|list| self.has(list))
    }

    /// Returns true if each word of the name is a number or is in one of the `lists`.
    fn has_only(&self, lists: &[&str]) -> bool {
        self.words.iter().all(|word| word.parse::<u32>().is_ok() || is_in_any(word, lists))
    }

    /// Returns true if a word of the list `first` is directly followed by a word of the list `second`.
    fn has_pair(&self, first: &str, second: &str) -> bool {
        self.words.windows(2).any(|pair| is_in(&pair[0], first) && is_in(&pair[1], second))
    }

    /// Returns true if the name is a single word of the list, and not its plural.
    fn is_exactly(&self, list: &str) -> bool {
        matches!(&self.words[..], [word] if is_listed(word, list))
    }

    /// Returns true for `time`, which may also be the simulated time of a model, or a time of day.
    pub(super) fn is_bare_time(&self) -> bool {
        self.is_exactly("time")
    }

    /// Returns true if the name has only words of `list`, words for members, and words such as `num` or `active`.
    fn is_plain_count(&self, list: &str) -> bool {
        self.has_only(&[list, CLIENTS, WORKERS, COUNT_WORDS, QUALIFIERS])
    }

    /// Ranks the name as a team size, from 0 for the surest. Returns `None` if it cannot be one.
    ///
    /// | rank | example |
    /// |---|---|
    /// | 0, 1 | `concurrency`, alone or with other words |
    /// | 2, 3 | `users`, alone or with other words |
    /// | 4 | `num_threads` |
    /// | 5 | `render_threads` |
    /// | 6 | `batch_size` |
    /// | 7 to 9 | `p`, `n`, `jobs` |
    /// | 10 | `concurrency_mean`, or any other name with a word for a worker or a batch |
    pub(super) fn size_rank(&self) -> Option<u8> {
        let counts_rounds = self.words.last().is_some_and(|word| word == "rounds" || word == "turns");
        // A load test that sets a rate reports the concurrency that it reached.
        let is_measured_size = self.has_any(&[CONCURRENCY, CLIENTS, WORKERS])
            && (!self.has("cpu gpu core user") || self.has("users"))
            && self.has_only(&[CONCURRENCY, CLIENTS, WORKERS, COUNT_WORDS, QUALIFIERS, MEANS, MEDIANS, REACHED]);
        if self.is_figure() && is_measured_size {
            return Some(RANK_OTHER);
        }
        if counts_rounds || self.is_figure() || self.has("id idx index name version type layer") {
            return None;
        }

        if self.has(CONCURRENCY) {
            return Some(if self.is_plain_count(CONCURRENCY) { RANK_PLAIN_CONCURRENCY } else { RANK_CONCURRENCY });
        }
        if self.has(CLIENTS) {
            return Some(if self.is_plain_count(CLIENTS) { RANK_PLAIN_CLIENTS } else { RANK_CLIENTS });
        }
        // A bare `cpu` or `gpu` may be a load or a model name, so it gets the lowest rank below.
        if self.has(WORKERS) && self.is_plain_count(WORKERS) && !self.is_exactly("cpu gpu") {
            return Some(RANK_PLAIN_WORKERS);
        }
        if self.words.iter().any(|word| word.ends_with('s') && is_in(word, WORKERS)) {
            return Some(RANK_WORKERS_IN_PLURAL);
        }
        if self.has(BATCHES) && self.is_plain_count(BATCHES) {
            return Some(RANK_BATCH_SIZE);
        }

        let accompanying_words = "n p num number of count queue param parameter";
        if let Some(index) =
            LOOSE_SIZES.iter().position(|list| self.has(list) && self.has_only(&[list, accompanying_words]))
        {
            return Some(RANK_FIRST_LOOSE + index as u8);
        }
        (self.has(WORKERS) || self.has("batch")).then_some(RANK_OTHER)
    }

    /// Returns true for a plain count such as `concurrency`, `users` or `threads`, but not for `thread`.
    pub(super) fn is_plain_team_size(&self) -> bool {
        let is_plain =
            matches!(self.size_rank(), Some(RANK_PLAIN_CONCURRENCY | RANK_PLAIN_CLIENTS | RANK_PLAIN_WORKERS));
        is_plain && !self.is_one_member()
    }

    /// Returns true for a name such as `agent` or `rank`, whose numbers may identify members instead of counting them.
    pub(super) fn is_one_member(&self) -> bool {
        let is_singular = [CLIENTS, WORKERS, "agent teammate"].iter().any(|list| self.is_exactly(list));
        let is_always_count = self.is_exactly("concurrent parallelism parallel np pes vus iodepth qd nthr inflight");
        is_singular && !is_always_count
    }

    /// Returns true for the number of agents in a team, such as `n_agents` or `team_size`.
    pub(super) fn counts_agents(&self) -> bool {
        let is_count = self.has("agents teammates teamsize") || self.has_pair("agent teammate", "count");
        is_count && self.size_rank() == Some(RANK_PLAIN_CONCURRENCY)
    }

    /// Returns true for the number of runs behind a row, such as `runs` or `n_runs`.
    pub(super) fn counts_runs(&self) -> bool {
        self.has("runs replications") && self.has_only(&["runs replications", COUNT_WORDS])
    }

    /// Returns true for a rate whose name hints at one member, such as `thread_throughput`.
    pub(super) fn hints_at_member(&self) -> bool {
        self.has(CLIENTS) || self.has(WORKERS) || self.has("agent")
    }

    /// Returns true for a team size whose members each bring their own work.
    pub(super) fn is_load(&self) -> bool {
        self.has_any(&[CLIENTS, BATCHES, "concurrency conc load"])
    }

    /// Returns true if the name has a unit such as `per second` or `tok_s`.
    fn is_per_time(&self) -> bool {
        // As in `cycles/wall_second`.
        let is_per_clock_time = self.words.windows(3).any(|words| {
            words[0] == "per" && is_in(&words[1], "wall wallclock real elapsed") && is_in(&words[2], time_units())
        });
        let names_time = self.has(TIMES) || self.has(LATENCIES);

        is_per_clock_time
            || self.has_pair("per", time_units())
            || self.has("persec persecond")
            || (!names_time && self.has_count_per_second())
    }

    /// Returns true for a rate that is written without "per", such as `tok_s`.
    ///
    /// An earlier "per" or "first" makes the name a time, as in `per_output_token_s`, unless a word for a member comes
    /// between, as in `per_user_tok_s`.
    fn has_count_per_second(&self) -> bool {
        self.words.windows(2).enumerate().any(|(index, pair)| {
            let is_count_and_second = is_in(&pair[0], COUNTED_THINGS) && is_in(&pair[1], "s sec");
            let mut earlier_words = self.words[..index].iter().rev().take_while(|word| !is_in(word, MEMBERS));
            is_count_and_second && !earlier_words.any(|word| is_in(word, "per first"))
        })
    }

    /// Returns true for a name such as `cycles/cpu_second`.
    fn is_per_member_time(&self) -> bool {
        self.has_pair("per", "cpu core gpu node")
            && self.has_pair("cpu core gpu node", "second sec hour")
            && !self.has(TIMES)
    }

    /// Returns true if two names differ only in words that may name a system: `redis_ops_s` and `valkey_ops_s`.
    pub(super) fn is_peer(&self, other: &ColumnName) -> bool {
        let ours = self.words.iter().filter(|word| is_measure_word(word));
        let theirs = other.words.iter().filter(|word| is_measure_word(word));
        ours.eq(theirs) && self.may_name_system() && other.may_name_system()
    }

    fn may_name_system(&self) -> bool {
        self.words.iter().any(|word| !is_measure_word(word))
    }

    /// Returns what the column measures, if a scaling law can be fitted to it.
    pub(super) fn measure(&self) -> Option<Measure> {
        if self.has_any(&[SPREADS, FAILURES, NOT_ACHIEVED, "efficiency eff util utilization usage"]) {
            return None;
        }
        if self.has("speedup scaleup") || self.has_pair("relative", "speed") {
            return Some(Measure::Speedup);
        }

        let has_percentile = self.words.iter().any(|word| is_percentile(word) || word == "p50");
        // The "%" in `99%` does not make the column a share.
        let is_share = self.has(SHARES) && !has_percentile;
        if is_share || self.has("timestamp date") {
            return None;
        }

        if self.names_rate() {
            let is_member_rate = self.is_per_member() || self.has("each single individual");
            Some(if is_member_rate { Measure::MemberRate } else { Measure::Rate })
        } else if self.names_latency() {
            Some(if self.has(TIME_PARTS) { Measure::PartialTime } else { Measure::Latency })
        } else if self.names_time() {
            if self.has(TIME_PARTS) || self.has(LATENCIES) {
                Some(Measure::PartialTime)
            } else if has_percentile {
                // A percentile is taken over requests, so it is a latency and not the time of the job.
                Some(Measure::Latency)
            } else {
                Some(Measure::Time)
            }
        } else if self.has("rate speed performance perf score fom") || self.is_exactly("ops") {
            let is_unrelated_to_speed = self.has_any(&[SUCCESSES, GAUGES, "pass learning accept acceptance"]);
            if is_unrelated_to_speed { None } else { Some(Measure::Score) }
        } else if has_percentile && self.words.len() == 1 {
            Some(Measure::Latency)
        } else {
            None
        }
    }

    /// Returns true for a name such as `throughput` or `ops/s`, and for `X`, the usual symbol of throughput.
    fn names_rate(&self) -> bool {
        self.has(RATES) || self.is_per_time() || self.is_per_member_time() || self.is_exactly("x")
    }

    /// Returns true for a name such as `latency` or `tpot`, but not for `response_code`.
    fn names_latency(&self) -> bool {
        (self.has(LATENCIES) && !self.has("count length size code token")) || self.has("tpot itl")
    }

    /// Returns true for a name such as `elapsed`, `sort_ms` or `T(n)`.
    fn names_time(&self) -> bool {
        // `min` is a unit only if it is the whole name; otherwise it may mean the minimum.
        let is_unit = |word: &String| is_in(word, time_units()) && (word != "min" || self.words.len() == 1);
        self.has(TIMES) || self.words.iter().any(is_unit) || self.is_exactly("t tn") || self.words == ["t", "n"]
    }

    /// Returns a sort key for names of the same `Measure`; the lowest is the best. Extremes and percentiles come last.
    /// Then the whole comes before a part, and a total rate before a mean, and a mean before a median.
    pub(super) fn measure_rank(&self) -> [u8; 3] {
        let is_extreme = self.has(EXTREMES) || self.words.iter().any(|word| is_percentile(word));
        let is_whole = match self.measure() {
            // A bare `t` is too vague to count as the time of the whole job.
            Some(Measure::Time) if self.is_exactly("t") => false,
            Some(Measure::Time) => self.has_only(&[TIMES, time_units(), WHOLE_JOB, MEANS, MEDIANS, EXTREMES]),
            Some(Measure::Rate) => !self.has("input prompt prefill pp kb byte received sent read write"),
            _ => !self.has("tpot itl token"),
        };

        let is_total_rate = self.measure() == Some(Measure::Rate) && self.has("total aggregate agg overall");
        let mut statistic_rank = 0;
        if !is_total_rate {
            statistic_rank += 1;
        }
        if self.has(MEDIANS) {
            statistic_rank += 1;
        }
        [u8::from(is_extreme), u8::from(!is_whole), statistic_rank]
    }

    /// Returns the words of the name, except words for a statistic or a unit of time: `mean_time_ms` gives "time".
    pub(super) fn stem(&self) -> Vec<&str> {
        let words = self.words.iter().map(String::as_str);
        words
            .filter(|word| !is_in_any(word, &[MEANS, MEDIANS, EXTREMES, time_units()]) && !is_percentile(word))
            .collect()
    }

    /// Returns true for a *figure*: a name such as `latency` that sounds like a result, not like a setting.
    pub(super) fn is_figure(&self) -> bool {
        let lists = [SPREADS, FAILURES, SUCCESSES, SHARES, GAUGES, MEANS, MEDIANS, "peak"];
        self.measure().is_some() || self.is_amount() || self.has_any(&lists)
    }

    /// Returns true for a summary of several samples, such as `mean_ms` or `stddev`.
    pub(super) fn is_statistic(&self) -> bool {
        self.has_any(&[MEANS, MEDIANS, SPREADS])
    }

    /// Returns true for tokens, messages, calls or cost, and false for their rates.
    pub(super) fn is_amount(&self) -> bool {
        self.has("token message msg call cost") && self.measure().is_none() && !self.has("size byte rate")
    }

    /// Returns true for a column that says how often answers are right.
    pub(super) fn is_accuracy(&self) -> bool {
        self.has("accuracy acc right correct quality f1 reward")
            || self.has_pair("pass success resolve resolved resolution solve win", "rate 1")
    }

    /// Returns true for the amount of work in a run.
    pub(super) fn is_work(&self) -> bool {
        let accompanying_words = "global effective input data dataset length successful";
        self.has(WORK) && self.has_only(&[WORK, COUNT_WORDS, accompanying_words])
    }

    /// Ranks a count of tasks (0) or requests (1). A task may take several requests, so the lowest rank says best how
    /// much work a run did. Calls to a model are no measure of work, because a larger team makes more for the same job.
    pub(super) fn work_count_rank(&self) -> Option<usize> {
        let accompanying_words = "n nb nr num number of no count total done finished complete processed served sent \
                                  made handled http";
        let nouns = ["task", "request req prompt query queries"];
        nouns.iter().position(|noun| self.has(noun) && self.has_only(&[noun, SUCCESSES, accompanying_words]))
    }

    /// Returns true for the time of a whole run, and false for a statistic of its requests, such as `avg_time`.
    pub(super) fn is_time_of_run(&self) -> bool {
        let is_statistic =
            self.has_any(&[MEANS, MEDIANS, EXTREMES]) || self.words.iter().any(|word| is_percentile(word));
        let is_of_one_request = is_statistic || self.has("request req call task query");
        let is_whole = self.has("total wall makespan elapsed") || !is_of_one_request;
        self.measure() == Some(Measure::Time) && is_whole && !self.has("per")
    }

    /// Returns true for the work of each member, such as `ops_per_thread`.
    pub(super) fn is_work_of_each(&self) -> bool {
        self.has_pair("per", "thread core gpu node rank process proc worker device agent client user")
            && self.has_only(&[WORK, COUNT_WORDS, MEMBERS, "per iter iteration"])
            && self.has(WORK)
    }

    /// Returns true for the number of requests that were sent.
    pub(super) fn is_requests(&self) -> bool {
        let request_words = "request req prompt sample task op ops operation transaction query queries sent";
        let is_too_vague = self.has_only(&["n size max level"]);
        self.has_only(&[request_words, COUNT_WORDS]) && !is_too_vague
    }

    /// Returns true for failed requests, and false for a setting such as `request_timeout` or `max_errors`.
    pub(super) fn is_failures(&self) -> bool {
        let is_counted = self.has("n num count rate error err") || self.has(SHARES);
        let is_timeout_setting = self.words.iter().any(|word| word == "timeout") && !is_counted;
        let is_setting = self.has("max") || is_timeout_setting;
        self.has(FAILURES) && self.is_outcome(FAILURES) && !is_setting
    }

    /// Like `is_failures`, but also accepts any kind of failure, such as `serialization_failures` or `failed_builds`.
    pub(super) fn may_be_failures(&self) -> bool {
        let names_kind_of_failure = match &self.words[..] {
            [first, last] => first == "failed" || is_in(last, "failures errors timeouts failed"),
            _ => false,
        };
        // Names such as `standard_error` and `allowed_failures` count nothing.
        let has_other_meaning = self.has_any(&[TIMES, time_units(), LATENCIES, SPREADS, "max allowed standard"]);
        self.is_failures() || (names_kind_of_failure && !has_other_meaning)
    }

    pub(super) fn is_successes(&self) -> bool {
        self.has(SUCCESSES) && self.is_outcome(SUCCESSES)
    }

    /// Returns true if the name has only words of `list`, and words that say what is counted or how.
    fn is_outcome(&self, list: &str) -> bool {
        let accompanying_words =
            "rate per s sec second http result summary metric stat value response non 2xx 3xx socket connection is";
        self.has_only(&[list, accompanying_words, COUNTED_THINGS, COUNT_WORDS, SHARES, MEANS, MEDIANS, "task call"])
    }

    /// Returns true for a column that numbers or dates repeated runs.
    pub(super) fn is_repetition(&self) -> bool {
        let is_numbering = self.words.iter().all(|word| is_numbering_word(word)) && !self.is_exactly("test");
        let is_member_id =
            self.words.len() == 2 && self.has_pair("request req prompt task user client worker thread", "id idx index");
        is_numbering || is_member_id || self.has("timestamp seed")
    }
}
