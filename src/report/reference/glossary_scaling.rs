//! Terms of scaling for the glossary: work, speedup, and the laws that bound it. Each has its definition and related terms.

/// Terms in reading order.
pub(in crate::report) static SCALING: &[(&str, &str, &[&str])] = &[
    (
        "work",
        "T1: the sum of all task sizes. In the time budget: agent time of completed tasks.",
        &["span", "time budget"],
    ),
    (
        "span",
        "Tinf: the heaviest path through the task graph, a lower bound on every makespan.",
        &["work", "parallelism"],
    ),
    ("parallelism", "Work divided by span: the maximum speedup of any team.", &["work", "span", "width"]),
    (
        "width",
        "Size of the largest set of mutually independent tasks: the maximum number of agents busy at a time.",
        &["parallelism"],
    ),
    ("makespan", "Tn: time from the start to the last commit, with n agents.", &["speedup"]),
    (
        "speedup",
        "Makespan of the baseline divided by the makespan. The baseline is always printed with it.",
        &["baseline", "efficiency"],
    ),
    ("efficiency", "Speedup divided by team size.", &["speedup"]),
    (
        "baseline",
        "Reference of a speedup: self (the same architecture with one agent), solo (one agent alone), or a named point. For `brooks check`: a recorded curve.",
        &["speedup"],
    ),
    (
        "check",
        "Comparison of a curve with a committed file (`brooks baseline record`): identical, equivalent, better, worse, or inconclusive. It also tests the claims of the scenario (`assert`).",
        &["equivalent", "digest", "common random numbers"],
    ),
    (
        "equivalent",
        "Different bytes, but the 90 % interval of the difference lies within the tolerance (2 % by default): two one-sided t-tests at 5 % each (TOST).",
        &["check"],
    ),
    (
        "parallel fraction",
        "p: the fraction of the work that can run in parallel. (N - CP)/N for N tasks with a longest chain of CP, or (T1 - Tinf)/T1 by size.",
        &["amdahl"],
    ),
    ("serial fraction", "s: the serial fraction of the time of a team of n.", &["gustafson"]),
    (
        "amdahl",
        "S(n) = 1/((1-p) + p/n): speedup for fixed work with a serial part. G. M. Amdahl, AFIPS 1967.",
        &["parallel fraction", "gustafson"],
    ),
    (
        "gustafson",
        "S(n) = n - s(n-1): speedup for fixed time, with work that grows with the team. J. L. Gustafson, CACM 1988.",
        &["serial fraction", "amdahl"],
    ),
    (
        "usl",
        "X(n) = lambda n / (1 + sigma(n-1) + kappa n(n-1)): Gunther's universal scalability law. Contention flattens the curve; coherency makes it decrease.",
        &["sigma", "kappa", "peak_agents"],
    ),
    ("sigma", "Contention in the USL: the fraction of the work that waits for shared resources.", &["usl"]),
    ("kappa", "Coherency in the USL: the synchronization cost of each pair of agents.", &["usl", "peak_agents"]),
    ("lambda", "Throughput of one agent in the USL.", &["usl"]),
    (
        "peak_agents",
        "Team size of maximum throughput: sqrt((1-sigma)/kappa), evaluated at its floor and ceiling.",
        &["usl", "brooks's law"],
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
        &["usl", "replication"],
    ),
    (
        "at bound",
        "An estimate on the bound of its parameter, such as a coherency of 0, because the unconstrained optimum lies outside. It has a one-sided interval and no standard error.",
        &["kappa", "sigma"],
    ),
    (
        "superlinear",
        "Speedup above the team size. No law here explains it; possible causes are a cache, a weak baseline, or noise.",
        &["speedup", "karp-flatt"],
    ),
    (
        "work-span bounds",
        "max(T1/n, Tinf) <= Tn for every schedule; Tn <= T1/n + (1 - 1/n) Tinf for every greedy one without overhead. Brent 1974, Graham 1969.",
        &["work", "span"],
    ),
];
