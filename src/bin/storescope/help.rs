//! Prints the overview of the commands, the completions and the manual page.

use clap::Command;
use clap_mangen::Man;
use std::io;

/// The headings of the overview, each with the first command below it.
const HEADINGS: [(&str, &str); 5] = [
    ("Diagnose", "recover"),
    ("Repair", "plan"),
    ("Prevent", "guard"),
    ("Share", "summary"),
    ("Other", "completions"),
];

const START: &str = "\
Start here:
  storescope recover PATH    what the next startup will do, and what to do about it
  storescope open PATH       the same in a browser
  storescope explain FILE    what a broker's log means, if you have no store at hand

PATH is a RocketMQ store, a Kafka log directory, an archive of one, a capsule or a settings file.
Only `repair --in-place`, `repair --revert` and `guard --repair` change a store.
`storescope COMMAND -h` shows a command's main options, and `--help` all of them with examples.";

/// Makes the help of `program` list its commands under headings, which clap cannot do.
pub fn with_overview(program: Command) -> Command {
    let mut template = "{about}\n\n{usage-heading} {usage}\n".to_owned();
    for command in program.get_subcommands() {
        let (name, about) = (command.get_name(), command.get_about().unwrap_or_default());
        if let Some((heading, _)) = HEADINGS.iter().find(|(_, first)| *first == name) {
            template += &format!("\n{heading}:\n");
        }
        template += &format!("  {name:<12} {about}\n");
    }
    program
        .help_template(template + "\nOptions:\n{options}{after-help}")
        .after_help(START)
}

/// Returns the completion script for `shell`.
pub fn completions(mut program: Command, shell: clap_complete::Shell) -> String {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program, "storescope", &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// Returns the manual page in roff, with one section for each command.
pub fn manual_page(program: Command) -> io::Result<String> {
    let mut program = program.disable_help_subcommand(true);
    program.build();
    let (mut page, man) = (Vec::new(), Man::new(program.clone()));
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    let mut page =
        String::from_utf8_lossy(&page).into_owned() + ".SH DESCRIPTION\n" + &verbatim(START);
    for command in program.get_subcommands() {
        let mut options = Vec::new();
        Man::new(command.clone()).render_options_section(&mut options)?;
        let about = command
            .get_about()
            .map(ToString::to_string)
            .unwrap_or_default();
        let details = command.get_after_long_help().map(ToString::to_string);
        // Each part repeats the preamble, and its headings belong below that of the command.
        let options = String::from_utf8_lossy(&options).replace(".SH", ".SS");
        let options = options
            .get(options.find(".SS").unwrap_or(0)..)
            .unwrap_or_default();
        page += &format!(
            ".SH \"STORESCOPE {}\"\n{about}.\n{options}.PP\n",
            command.get_name().to_uppercase()
        );
        page += &verbatim(&details.unwrap_or_default());
    }
    Ok(page)
}

/// Returns `text` as a block that roff does not fill.
fn verbatim(text: &str) -> String {
    let escaped = text
        .replace('\\', "\\e")
        .replace('-', "\\-")
        .replace('\n', "\n\\&");
    format!(".nf\n\\&{escaped}\n.fi\n")
}
