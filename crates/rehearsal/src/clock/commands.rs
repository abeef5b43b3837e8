//! Decides whether a command that the program starts may reach the real clock, itself or through a server.
//!
//! Only the commands that are known to keep no time are trusted. Python and Node are trusted if they load the hooks.

const SHELLS: &str = "sh bash dash zsh";
/// Besides the versions of `python`, these run on Python or Node.
const HOOKED: &str = "node nodejs npm npx ts-node tsx pytest mypy";
/// The results of these do not depend on the time. Their real time counts, so that includes `sleep`.
const TIMELESS: &str = ": [ ag awk base64 basename cargo cat cc cd chmod clang cmp column comm cp cut df diff dirname done \
    du echo egrep esbuild exit export false fi file find for g++ gcc getconf git grep gzip head hostname id jq ld ldconfig ln ls \
    lsb_release lscpu md5sum mkdir mkfifo mktemp mv nl nproc objdump od pandoc paste patch pdftotext printenv printf pwd \
    readlink realpath rg rm rmdir ruff rustc sed seq set sha256sum sleep sort split tac tail tar tee test touch tr trap \
    tree true uname uniq unzip wait wc which whoami zip }";
/// The command that counts follows these words.
const PREFIXES: &str = "! command do elif else env exec if nice nohup then until while xargs {";
/// An argument with one of these reads the time or reaches a server, whatever the command is.
const CLOCK_ARGUMENTS: &str = "SECONDS EPOCHREALTIME )T /dev/tcp/ /proc/uptime --since --until --full-time --time-style \
    -amin -cmin -mmin -atime -ctime -mtime -newer -exec -printf systime strftime system( getline";

/// Returns the name of the first program in a command that may reach the real clock.
///
/// `has_hooks` says whether the environment of the command still makes Python and Node load the hooks.
pub(super) fn program_with_own_clock(words: &[String], has_hooks: bool) -> Option<String> {
    let start = words.iter().position(|word| !is_listed(PREFIXES, file_name(word)) && !is_assignment(word))?;
    let name = file_name(&words[start]);
    let arguments = &words[start + 1..];
    let changes_hooks = |word: &String| word.starts_with("PYTHONPATH=") || word.starts_with("NODE_OPTIONS=");
    let has_hooks = has_hooks && !words[..start].iter().any(changes_hooks);

    if is_listed(SHELLS, name)
        && let [flags, line, ..] = arguments
        && flags.starts_with('-')
        && flags.ends_with('c')
        && let Some(commands) = split_shell_line(line)
    {
        return commands.iter().find_map(|words| program_with_own_clock(words, has_hooks));
    }

    let is_trusted = if name.starts_with("python") {
        has_hooks && !is_isolated(arguments)
    } else if is_listed(HOOKED, name) {
        has_hooks
    } else {
        is_listed(TIMELESS, name) && !arguments.iter().any(|argument| names_a_clock(argument))
    };
    (!is_trusted).then(|| name.to_owned())
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|entry| entry == word)
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn is_assignment(word: &str) -> bool {
    word.split_once('=').is_some_and(|(name, _)| name.chars().all(|letter| letter.is_alphanumeric() || letter == '_'))
}

fn names_a_clock(argument: &str) -> bool {
    CLOCK_ARGUMENTS.split(' ').any(|text| argument.contains(text))
}

/// Python does not load the hooks under `-I`, `-E` or `-S`.
fn is_isolated(arguments: &[String]) -> bool {
    let mut flags = arguments.iter().take_while(|argument| argument.starts_with('-'));
    flags.any(|flag| !flag.starts_with("--") && flag.contains(['I', 'E', 'S']))
}

/// Splits a line at `;`, `|`, `&` and brackets, and each command into words. Returns `None` if it has a nested command.
fn split_shell_line(line: &str) -> Option<Vec<Vec<String>>> {
    let line = without_here_documents(line);
    if line.contains("$(") || line.contains('`') {
        return None;
    }

    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut word = String::new();
    let mut open_quote = None;
    let mut letters = line.chars().chain(['\n']);
    while let Some(letter) = letters.next() {
        match (open_quote, letter) {
            (None | Some('"'), '\\') => word.extend(letters.next()),
            (Some(quote), _) if letter == quote => open_quote = None,
            (None, '"' | '\'') => open_quote = Some(letter),
            // As in `2>&1`.
            (None, '&') if word.ends_with('>') => word.push(letter),
            (None, ' ' | '\t' | '\n' | ';' | '|' | '&' | '(' | ')') => {
                if !word.is_empty() {
                    words.push(std::mem::take(&mut word));
                }
                if !matches!(letter, ' ' | '\t') {
                    commands.push(std::mem::take(&mut words));
                }
            }
            _ => word.push(letter),
        }
    }
    (word.is_empty() && words.is_empty()).then_some(commands)
}

/// Removes the text between `<<'END'` and `END`. Without the quotes, the shell would run the commands in that text, so
/// the lines that have any stay.
fn without_here_documents(script: &str) -> String {
    let mut kept = Vec::new();
    let mut lines = script.lines();
    while let Some(line) = lines.next() {
        kept.push(line);
        let Some((_, rest)) = line.split_once("<<").filter(|(_, rest)| !rest.starts_with('<')) else { continue };
        let marker = rest.trim_start_matches('-').split_whitespace().next().unwrap_or_default();
        let end = marker.trim_matches(['\'', '"']);
        // Without its end, this is something else, such as a shift in a quoted program.
        if lines.clone().any(|line| line.trim() == end) {
            let text = lines.by_ref().take_while(|line| line.trim() != end);
            kept.extend(text.filter(|line| marker == end && line.contains(['$', '`'])));
        }
    }
    kept.join("\n")
}

#[cfg(test)]
mod tests {
    use super::program_with_own_clock;

    fn in_shell(line: &str, has_hooks: bool) -> Option<String> {
        program_with_own_clock(&["/bin/sh", "-c", line].map(str::to_owned), has_hooks)
    }

    #[test]
    fn timeless_and_hooked_commands_are_trusted() {
        for line in [
            "sleep 1",
            "cd src && /usr/bin/grep -r 'a; date' . 2>&1 | sort",
            "MODE=fast env python3.12 -u -c \"import os; print(os.name)\"",
            "for name in a b; do echo $name; done",
            "bash -ec 'node tool.js'",
            "ls -la && find . -name '*.py' | xargs wc -l | nl",
            "cat <<'END' > notes.sh\ndate; it's $(late)\nEND\nls",
        ] {
            assert_eq!(in_shell(line, true), None, "{line}");
        }
    }

    #[test]
    fn other_commands_are_named() {
        for (line, name) in [
            ("date +%s", "date"),
            ("sleep 1; curl localhost:8000/done", "curl"),
            ("while ! ./ready; do sleep 1; done", "ready"),
            ("echo $(date)", "sh"),
            ("bash tool.sh", "bash"),
            ("find . -mmin -5", "find"),
            ("cat <<END\n$(date)\nEND", "sh"),
            ("cat <<END\ntext\nEND\ndate", "date"),
            ("cat /proc/uptime", "cat"),
            ("echo $EPOCHSECONDS", "echo"),
            ("python -I tool.py", "python"),
            ("PYTHONPATH=src python tool.py", "python"),
        ] {
            assert_eq!(in_shell(line, true).as_deref(), Some(name), "{line}");
        }
        assert_eq!(in_shell("node tool.js", false).as_deref(), Some("node"));
    }
}
