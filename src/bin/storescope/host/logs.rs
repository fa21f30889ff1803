//! Finds a broker's own logs: where its logging settings put them, or else in their default place.
//!
//! The settings may be properties, YAML or XML. Only paths and variables matter here, so all three
//! are read as a list of words.

use crate::settings_file::SettingsFile;
use crate::terminal::queue_note;
use std::path::Path;
use std::{env, fs, io};

/// Variables may refer to each other in a circle.
const MAX_SUBSTITUTIONS: usize = 32;

/// Returns the absolute paths of the logs that exist.
pub fn find(file: &SettingsFile, installation: Option<&Path>, home: &str) -> Vec<String> {
    let logging = file.broker.logging();
    let own = installation.into_iter();
    let own = own.flat_map(|root| ["config", "conf"].map(|name| root.join(name)));
    let folders = own.chain(file.path.parent().map(Path::to_owned));
    let text = folders
        .flat_map(|folder| logging.settings_files.iter().map(move |it| folder.join(it)))
        .find_map(|path| read_if_present(&path));
    let words = words_of(text.as_deref().unwrap_or_default());
    let value_of = |name: &str| match name {
        "user.home" => Some(home.to_owned()),
        "file.separator" => Some("/".to_owned()),
        "brokerLogDir" | "brokerContainerLogDir" => Some(String::new()),
        "kafka.logs.dir" => (env::var("LOG_DIR").ok().filter(|it| !it.is_empty()))
            .or_else(|| Some(installation?.join("logs").to_str()?.to_owned())),
        _ => defined_value(&words, name).or_else(|| env::var(name).ok()),
    };
    let find_log = |(appender, default): &(&str, &str)| {
        let name = default.rsplit('/').next()?;
        let is_named = |word: &&&str| word.rsplit(['/', '}']).next() == Some(name);
        let mut of_appender = (words.iter()).skip_while(|it| !it.to_lowercase().contains(appender));
        let configured = (words.iter().find(is_named))
            .or_else(|| of_appender.find(|word| word.ends_with(".log")));
        let template = configured.or(installation.and(Some(default)))?;
        let path = std::path::absolute(expand(template, &value_of)?).ok()?;
        (path.try_exists().unwrap_or(true)).then(|| path.to_string_lossy().into_owned())
    };
    logging.logs.iter().filter_map(find_log).collect()
}

fn read_if_present(path: &Path) -> Option<String> {
    match fs::read(path) {
        Ok(bytes) => return Some(String::from_utf8_lossy(&bytes).into_owned()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => queue_note(&format!("{} was not read: {error}", path.display())),
    }
    None
}

/// Returns the names and values outside comments.
fn words_of(text: &str) -> Vec<&str> {
    let code = text.split("-->").filter_map(|it| it.split("<!--").next());
    code.flat_map(str::lines)
        .filter(|line| !line.trim_start().starts_with('#'))
        .flat_map(|line| line.split(['<', '>', '=', '"', '\'']))
        .flat_map(|part| part.split(": ").map(str::trim))
        .filter(|word| !word.is_empty())
        .collect()
}

/// Reads `NAME=VALUE`, or a property with a `name` and a `value`.
fn defined_value(words: &[&str], name: &str) -> Option<String> {
    let is_other = |word: &&&str| word.trim_start_matches("property.") != name;
    let mut following = words.iter().skip_while(is_other).skip(1);
    Some((*following.find(|word| **word != "value")?).to_owned())
}

/// Replaces each `${NAME}`, `${sys:NAME}` and `${NAME:-DEFAULT}`, unless one is unknown.
fn expand(template: &str, value_of: &dyn Fn(&str) -> Option<String>) -> Option<String> {
    let mut text = template.to_owned();
    for _ in 0..MAX_SUBSTITUTIONS {
        let Some((before, rest)) = text.rsplit_once("${") else {
            return Some(text);
        };
        let (variable, after) = rest.split_once('}')?;
        let mut parts = variable.splitn(2, ":-");
        let name = parts.next()?.rsplit(':').next()?;
        let value = value_of(name).or_else(|| parts.next().map(str::to_owned))?;
        text = [before, &value, after].concat();
    }
    None
}
