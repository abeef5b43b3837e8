//! Terms of scaling for the glossary: work, speedup, and the laws that bound it. Each has its definition and related
//! terms.

/// Terms in reading order.
pub(in crate::report) static SCALING: &[(&str, &str, &[&str])] = &[
    (
        "work",
        "T1: the sum of all task sizes. In the time budget: agent time of completed tasks.",
        &["critical path", "time budget"],
    ),
    (
        "span",
        "Tinf: the time along the critical path, as textbooks and files name it. In a recording, a span is one timed operation.",
        &["critical path", "work"],
    ),
    (
        "parallelism",
        "Work divided by the critical path: the maximum speedup of any team.",
        &["work", "critical path", "width"],
    ),
    (
        "width",
        "Size of the largest set of mutually independent tasks: the maximum number of agents busy at a time.",
        &["parallelism"],
    ),
    ("time", "How long a run takes, from its start to its last commit. Files call it `makespan_s`.", &["speedup"]),
    ("makespan", "Name in files and scenario keys of the time of a run.", &["time"]),
    (
        "speedup stack",
        "The gap between a law and a team's speedup, divided among its causes so that the parts add up: 4.0 by \
         Amdahl's law, less 1.1 for conflicts and 0.6 for the rate limit, leaves 2.3. brooks sweep measures it by \
         switching the causes off in every combination. The figure draws it, and stacks.csv has its numbers.",
        &["speedup", "critical path"],
    ),
    (
        "speedup",
        "One agent's time divided by the team's time, written as 2.4x. A scenario can name another baseline, which the output then states.",
        &["baseline", "efficiency"],
    ),
    ("efficiency", "Speedup divided by team size.", &["speedup"]),
    (
        "baseline",
        "A stored baseline is the file of results that `brooks check` compares with. The baseline of a speedup is the team that it is relative to: one agent alone (solo), one agent under the same architecture (self), or a named point.",
        &["speedup"],
    ),
    (
        "check",
        "Comparison of a curve with a committed file (`brooks baseline record`): identical, equivalent, better, worse, or inconclusive. It also tests the assertions of the scenario.",
        &["equivalent", "digest", "common random numbers"],
    ),
    (
        "assertion",
        "A statement under `assert` in a scenario, such as a minimum speedup, which `brooks check` tests without a stored baseline.",
        &["check"],
    ),
    (
        "equivalent",
        "Different bytes, but the 90 % interval of the difference lies within the tolerance (2 % by default): two one-sided t-tests at 5 % each (TOST).",
        &["check"],
    ),
    (
        "serial share",
        "The share of the work in tasks that come before or after every other task, so that nothing can overlap them. One task, then 16 side by side, then one more have a serial share of 2/18.",
        &["amdahl", "parallel fraction"],
    ),
    (
        "parallel fraction",
        "p in Amdahl's law: one less the serial share. An `amdahl` workload states it. In JSON and for recorded teams, `parallel_fraction` is the share of the work off the longest chain, as in arXiv 2603.12229.",
        &["amdahl", "serial share"],
    ),
    (
        "serial fraction",
        "s in Gustafson's law: the share of its time that a team spends on serial tasks. In `brooks infer-p`, it is the serial share that two measured times imply.",
        &["gustafson", "karp-flatt"],
    ),
    (
        "amdahl",
        "Amdahl's law: serial work limits the speedup of a fixed job to S(n) = 1/((1-p) + p/n). With p = 0.9, eight agents are at most 4.7 times as fast as one. G. M. Amdahl, AFIPS 1967.",
        &["serial share", "gustafson", "gunther"],
    ),
    (
        "gustafson",
        "Gustafson's law: if the job grows with the team, n agents do S(n) = n - s(n-1) times the work in the same time. Test it with --axis scaling=fixed,scaled. J. L. Gustafson, CACM 1988.",
        &["serial fraction", "amdahl", "gunther"],
    ),
    (
        "gunther",
        "Gunther's law, the universal scalability law (USL): S(n) = n / (1 + sigma(n-1) + kappa n(n-1)). Waiting (sigma) flattens the speedup, and keeping in sync (kappa) makes it peak and fall. N. J. Gunther, Guerrilla Capacity Planning, 2007.",
        &["usl", "sigma", "kappa", "amdahl"],
    ),
    (
        "centralized",
        "In arXiv 2603.12229, a team whose tasks are assigned before the start. `-a centralized` runs that architecture, preassigned. In preassigned_lead, lead_assigned and lead_dynamic, a lead agent monitors or assigns the tasks.",
        &["decentralized"],
    ),
    (
        "decentralized",
        "In arXiv 2603.12229, a team whose agents choose their own tasks from a shared board. `-a decentralized` runs that architecture, self_claim.",
        &["centralized"],
    ),
    (
        "usl",
        "Name of Gunther's law in options and files. As a throughput, it is X(n) = lambda n / (1 + sigma(n-1) + kappa n(n-1)). Contention flattens the curve; coherency makes it decrease.",
        &["gunther", "sigma", "kappa", "peak_agents"],
    ),
    ("sigma", "Contention in Gunther's law: the fraction of the work that waits for shared resources.", &["gunther"]),
    (
        "kappa",
        "Coherency in Gunther's law: the synchronization cost of each pair of agents.",
        &["gunther", "peak_agents"],
    ),
    ("lambda", "Throughput of one agent in Gunther's law.", &["gunther"]),
    (
        "peak_agents",
        "Team size of maximum throughput: sqrt((1-sigma)/kappa), evaluated at its floor and ceiling.",
        &["gunther", "brooks's law"],
    ),
    (
        "brooks's law",
        "Adding manpower to a late software project makes it later. F. P. Brooks, The Mythical Man-Month, 1975.",
        &["kappa"],
    ),
    (
        "karp-flatt",
        "e = (1/S - 1/n)/(1 - 1/n): the serial fraction that a given speedup implies. If it grows with n, overhead grows.",
        &["serial fraction"],
    ),
    (
        "lack of fit",
        "Test of a law: its residuals exceed the variation of repeated measurements at one team size. Such a law is wrong, even with small residuals.",
        &["gunther", "replication"],
    ),
    (
        "at bound",
        "An estimate on the bound of its parameter, such as a coherency of 0, because the unconstrained optimum lies outside. It has a one-sided interval and no standard error.",
        &["kappa", "sigma"],
    ),
    (
        "superlinear",
        "Speedup above the team size, beyond the noise. No law here explains it; suspect a cache or a weak baseline.",
        &["speedup", "karp-flatt"],
    ),
    (
        "work-span bounds",
        "max(T1/n, Tinf) <= Tn for every schedule; Tn <= T1/n + (1 - 1/n) Tinf for every greedy one without overhead. Brent 1974, Graham 1969.",
        &["work", "span"],
    ),
];
