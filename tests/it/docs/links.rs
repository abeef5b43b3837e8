//! Every link in the README and the manual leads to a file and a heading, and the guide does not need the annex.

use std::path::{Path, PathBuf};

use crate::support::files::root;

/// Returns the text of a page without its code blocks.
fn prose(page: &Path) -> String {
    let text = std::fs::read_to_string(page).expect("a page").replace("\r\n", "\n");
    text.split("```").step_by(2).collect()
}

/// Returns the relative links in a text, each as a path and an anchor. Either may be empty.
fn links(text: &str) -> Vec<(&str, &str)> {
    let targets = text.split("](").skip(1).filter_map(|rest| rest.split([')', ' ']).next());
    let relative = targets.filter(|target| !target.contains("://"));
    relative.map(|target| target.split_once('#').unwrap_or((target, ""))).collect()
}

/// Returns the anchor that GitHub and mdBook give to a heading.
fn anchor(heading: &str) -> String {
    let title = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    title.chars().filter(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_')).collect()
}

/// Returns the pages that a part of docs/SUMMARY.md lists.
fn pages_of(contents: &str) -> Vec<PathBuf> {
    let paths = links(contents).into_iter().map(|(path, _)| root().join("docs").join(path));
    paths.map(|path| path.canonicalize().expect("a page")).collect()
}

fn part_of_contents(title: &str) -> String {
    let contents = prose(&root().join("docs/SUMMARY.md"));
    contents.split("\n# ").find(|part| part.starts_with(title)).expect("a part of that title").to_owned()
}

#[test]
fn links_lead_to_existing_files_and_headings() {
    let mut pages = pages_of(&prose(&root().join("docs/SUMMARY.md")));
    pages.push(root().join("README.md"));

    let mut broken = Vec::new();
    for page in &pages {
        for (path, heading) in links(&prose(page)) {
            let target = if path.is_empty() { page.clone() } else { page.parent().expect("a folder").join(path) };
            // In a link to the playground, the anchor is the state of the page.
            let names_a_heading = !heading.is_empty() && !target.ends_with("playground/index.md");
            let is_broken = !target.exists()
                || names_a_heading
                    && !prose(&target).lines().any(|line| line.starts_with('#') && anchor(line) == heading);
            if is_broken {
                broken.push(format!("{}: {path}#{heading}", page.display()));
            }
        }
    }

    assert!(pages.len() > 50, "{pages:?}");
    assert!(broken.is_empty(), "{broken:#?}");
}

/// mdBook publishes only the folder docs, and not SUMMARY.md, so other files are named by their paths.
#[test]
fn manual_links_only_to_files_that_are_published_with_it() {
    let docs = root().join("docs").canonicalize().expect("the manual");

    for page in pages_of(&prose(&docs.join("SUMMARY.md"))) {
        for (path, _) in links(&prose(&page)) {
            let target = page.parent().expect("a folder").join(path).canonicalize().expect("a file");
            assert!(target.starts_with(&docs) && !target.ends_with("SUMMARY.md"), "{}: {path}", page.display());
        }
    }
}

#[test]
fn first_six_pages_of_the_guide_do_not_link_to_the_annex() {
    let annex = pages_of(&part_of_contents("Annex"));
    let guide = part_of_contents("Guide");
    let chapters: String = guide.split_inclusive('\n').filter(|line| line.starts_with("- ")).collect();
    let chapters = pages_of(&chapters);
    assert_eq!(chapters.len(), 7);

    for page in &chapters[..6] {
        for (path, _) in links(&prose(page)) {
            let target = page.parent().expect("a folder").join(path).canonicalize().expect("a file");
            assert!(!annex.contains(&target), "{} links to {path}", page.display());
        }
    }
}

#[test]
fn each_part_of_the_contents_has_its_own_folder() {
    let parts = [
        ("Guide", &["guide", "lessons"][..]),
        ("How to", &["how-to"]),
        ("The model", &["model"]),
        ("Annex", &["annex"]),
        ("Reference", &["reference"]),
    ];

    for (title, folders) in parts {
        for (path, _) in links(&part_of_contents(title)) {
            let (folder, _) = path.split_once('/').expect("a folder");
            assert!(folders.contains(&folder), "{path} is listed under {title}");
        }
    }
}

#[test]
fn redirects_lead_to_existing_pages() {
    let settings = std::fs::read_to_string(root().join("docs/book.toml")).expect("the settings of the book");
    let (_, redirects) = settings.split_once("[output.html.redirect]\n").expect("redirects");

    for line in redirects.lines() {
        let (old, new) = line.split_once(" = ").expect("two addresses");
        let old = Path::new(old.trim_matches(['"', '/']));
        let (new, _) = new.trim_matches('"').split_once(".html").expect("a page");

        // The folder of the old address may not exist, so `..` cannot be left to the file system.
        let mut page = old.parent().expect("a folder").to_owned();
        for part in new.split('/') {
            if part == ".." {
                page.pop();
            } else {
                page.push(part);
            }
        }
        assert!(root().join("docs").join(page).with_extension("md").is_file(), "{line}");
    }
    assert!(redirects.lines().count() > 90, "{redirects}");
}
