//! `brooks schema`, `completions` and `man`: descriptions of brooks for other programs.

use std::path::Path;

use clap_complete::Shell;

use crate::cli::command_line;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::scenario;

pub(super) fn schema(console: &Console) -> CommandResult {
    console.print_bare_json(&scenario::schema());
    Ok(())
}

pub(super) fn completions(console: &Console, shell: Shell) -> CommandResult {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command_line::definition(), "brooks", &mut script);
    console.print(&String::from_utf8_lossy(&script));
    Ok(())
}

pub(super) fn man(console: &Console, folder: &Path) -> CommandResult {
    let mut root = command_line::definition();
    root.build();
    let pages = std::iter::once(root.clone()).chain(root.get_subcommands().cloned().map(|command| {
        let name = command.get_name().to_owned();
        command.bin_name(format!("brooks {name}")).display_name(format!("brooks-{name}"))
    }));
    for command in pages {
        let path = folder.join(format!("{}.1", command.get_display_name().unwrap_or("brooks")));
        let mut page = Vec::new();
        clap_mangen::Man::new(command).render(&mut page).map_err(|error| Failure::Io { path: path.clone(), error })?;
        console.write(&path, &page)?;
    }
    Ok(())
}
