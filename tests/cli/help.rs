//! Each command has its own help and completions, and the manual page has them all.

use super::folder::{Folder, ROCKETMQ};
use crate::support::program::storescope;
use crate::support::scratch::stdout;

fn printed(arguments: &[&str]) -> String {
    stdout(&storescope(arguments)).to_owned()
}

#[test]
fn a_command_offers_only_what_applies_to_it() {
    for (command, own, foreign) in [
        ("recover", "--backup", "another node"),
        ("replicas", "--gone", "--commands"),
        ("explain", "--broker", "--disk-usage"),
    ] {
        let help = printed(&[command, "--help"]);
        assert!(help.contains(own) && !help.contains(foreign), "{help}");
    }
    let completions = printed(&["completions", "fish"]);
    let of_explain = completions
        .lines()
        .filter(|it| it.contains("subcommand explain"));
    let of_explain = String::from_iter(of_explain);
    assert!(of_explain.contains("-l broker") && !of_explain.contains("-l disk-usage"));
}

#[test]
fn rare_options_are_only_in_the_long_help() {
    let [short, long] = ["-h", "--help"].map(|option| printed(&["recover", option]));
    assert!(
        short.lines().count() <= 24 && short.contains("--broker"),
        "{short}"
    );
    assert!(!short.contains("--settings") && long.contains("--settings"));
}

#[test]
fn commands_are_grouped_and_each_is_in_the_manual_page() {
    let (overview, page) = (printed(&["-h"]), printed(&["--man"]));
    for (group, first) in [
        ("Diagnose", "recover"),
        ("Repair", "plan"),
        ("Prevent", "guard"),
        ("Share", "summary"),
    ] {
        assert!(
            overview.contains(&format!("{group}:\n  {first} ")),
            "{overview}"
        );
        assert!(page.contains(&format!(".SH \"STORESCOPE {}\"", first.to_uppercase())));
    }
}

#[test]
fn a_dry_run_prints_the_changes() {
    let folder = Folder::with(&ROCKETMQ, "store");
    let repair = [
        "repair",
        "store",
        "--at",
        "2023-11-16T03:00Z",
        "--disk-usage",
        "10",
    ];
    let dry_run = folder.run(&[&repair[..], &["--dry-run"]].concat());
    assert!(stdout(&dry_run).contains("commitlog/"), "{dry_run:?}");
    assert_eq!(dry_run.stdout, folder.run(&repair).stdout);
}
