//! `brooks list`: tables of architectures, mechanisms, scenarios, published figures, profiles, metrics, importers, laws
//! and anomalies.

use clap::ValueEnum;
use serde_json::json;

use crate::architecture::{ARCHITECTURES, ORGANISATIONS, TEACHING_PROTOCOLS};
use crate::cli::args::{Format, Listed};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::corpus::anomalies::ANOMALIES;
use crate::record::{INCIDENTS, METRICS};
use crate::report;
use crate::report::render::table::{Cell, Column, Table};
use crate::scaling::law::all_laws;
use crate::scenario::compatibility;
use crate::scenario::library::{BuiltIn, PROFILES, PUBLISHED, SCENARIOS, no_files};
use crate::scenario::{ScenarioFile, about};
use crate::trace::import::IMPORTERS;

pub(in crate::cli) fn list(console: &Console, listed: Listed) -> CommandResult {
    let (name, table, usage) = match listed {
        Listed::Architectures => {
            ("architectures", architectures(), "brooks compare hello, or --architecture NAME with other commands")
        }
        Listed::Mechanisms => return mechanisms(console),
        Listed::Scenarios => {
            ("scenarios", scenarios(SCENARIOS)?, "brooks run NAME, brooks sweep NAME, brooks new mine.yaml --from NAME")
        }
        Listed::Published => {
            ("published", scenarios(PUBLISHED)?, "brooks run NAME, brooks sweep NAME, brooks new mine.yaml --from NAME")
        }
        Listed::Profiles => ("profiles", profiles(), "--set team.profile=NAME"),
        Listed::Metrics => ("metrics", metrics(), "brooks explain NAME"),
        Listed::Importers => ("importers", importers(), "brooks import NAME PATH, or brooks import auto PATH"),
        Listed::Laws => ("laws", laws(), "brooks explain NAME"),
        Listed::Anomalies => ("anomalies", anomalies(), "brooks anomalies RUN"),
    };

    console.print_table(name, &table, json!({}));
    if console.format == Format::Table {
        console.status(&format!("\nusage: {usage}"));
    }
    Ok(())
}

/// Lists what can be listed.
pub(in crate::cli) fn tables(console: &Console) {
    let mut table = Table::new(vec![Column::text("name", "table"), Column::text("about", "contents")]);
    for listed in Listed::value_variants() {
        let about = match listed {
            Listed::Architectures => "ways to organise a team",
            Listed::Mechanisms => "which protocols, knowledge and consistency go together",
            Listed::Scenarios => "built-in scenarios, by their question",
            Listed::Published => "scenarios that repeat published experiments",
            Listed::Profiles => "built-in kinds of agents",
            Listed::Metrics => "the figures of a run",
            Listed::Importers => "formats of recordings",
            Listed::Laws => "scaling laws and their equations",
            Listed::Anomalies => "faults that brooks finds in a run",
        };
        let name = listed.to_possible_value().unwrap_or_default();
        table.push(vec![Cell::text(name.get_name()), Cell::text(about)]);
    }

    console.print_table("tables", &table, json!({}));
    if console.format == Format::Table {
        console.status("\nusage: brooks list TABLE");
    }
}

fn architectures() -> Table {
    let columns =
        vec![Column::text("name", "name"), Column::text("about", "protocol"), Column::text("parameters", "parameters")];
    let mut table = Table::new(columns);

    for row in ARCHITECTURES {
        let parameters: Vec<String> =
            row.parameters.iter().map(|p| format!("{}: {}", p.name, p.allowed("|"))).collect();
        table.push(vec![Cell::text(row.name), Cell::text(row.about), Cell::text(parameters.join("; "))]);
    }

    for row in ORGANISATIONS {
        let settings = format!("same as {}, with {}", row.protocol, row.keys());
        table.push(vec![Cell::text(row.name), Cell::text(row.about), Cell::text(settings)]);
    }

    for row in TEACHING_PROTOCOLS {
        let parameters: Vec<String> = row.parameters.iter().map(|p| format!("{}: {}", p.name, p.values)).collect();
        table.push(vec![Cell::text(row.name), Cell::text(row.about), Cell::text(parameters.join("; "))]);
    }
    table
}

/// Prints the compatibility of protocols, knowledge and consistency. JSON and CSV have a row for each combination.
fn mechanisms(console: &Console) -> CommandResult {
    let combinations = compatibility::combinations()?;
    if console.is_prose() {
        console.show(&report::reference::compatibility::document(&combinations));
        console.status("\nusage: --set knowledge=NAME --set consistency=NAME --architecture NAME");
    } else {
        console.print_table("mechanisms", &report::reference::compatibility::table(&combinations), json!({}));
    }
    Ok(())
}

fn scenarios(files: &[BuiltIn]) -> Result<Table, Failure> {
    let mut table = Table::new(vec![Column::text("name", "name"), Column::text("question", "question it answers")]);
    for built_in in files {
        let file = ScenarioFile::parse(built_in.path, built_in.text.as_bytes(), &no_files())?;
        table.push(vec![Cell::text(built_in.name), Cell::text(file.question())]);
    }
    Ok(table)
}

fn profiles() -> Table {
    let mut table = Table::new(vec![Column::text("name", "name"), Column::text("about", "description")]);
    for built_in in PROFILES {
        table.push(vec![Cell::text(built_in.name), Cell::text(about(built_in))]);
    }
    table
}

fn metrics() -> Table {
    let columns = vec![Column::text("name", "name"), Column::text("unit", "unit"), Column::text("about", "definition")];
    let mut table = Table::new(columns);
    for metric in METRICS {
        table.push(vec![Cell::text(metric.name), Cell::text(metric.unit), Cell::text(metric.about)]);
    }
    for incident in INCIDENTS {
        table.push(vec![Cell::text(incident.name), Cell::text("incidents"), Cell::text(incident.about)]);
    }
    table
}

fn importers() -> Table {
    let columns = vec![
        Column::text("name", "name"),
        Column::text("about", "reads"),
        Column::text("obtain", "where to find the files"),
    ];
    let mut table = Table::new(columns);
    for importer in IMPORTERS {
        table.push(vec![Cell::text(importer.name), Cell::text(importer.about), Cell::text(importer.obtain)]);
    }
    table
}

fn laws() -> Table {
    let columns = vec![
        Column::text("name", "name"),
        Column::text("equation", "equation"),
        Column::text("about", "description"),
        Column::text("source", "source"),
    ];
    let mut table = Table::new(columns);
    for law in all_laws() {
        table.push(vec![Cell::text(law.name), Cell::text(law.equation), Cell::text(law.about), Cell::text(law.source)]);
    }
    table
}

fn anomalies() -> Table {
    let columns = vec![
        Column::text("name", "name"),
        Column::text("needs", "needs"),
        Column::text("advice", "advice"),
        Column::text("about", "definition"),
    ];
    let mut table = Table::new(columns);
    for row in ANOMALIES {
        table.push(vec![Cell::text(row.name), Cell::text(row.needs), Cell::text(row.advice), Cell::text(row.about)]);
    }
    table
}
