//! Several nodes get one Result, from their stores or from their summary files.

use crate::salvage::start_page;
use crate::stores;
use crate::texts::has_text;
use e2e::{Browser, Page, Result, TempDir, command_line};
use std::path::Path;
use std::process::Command;

fn open(folder: &Path) -> Result<Browser> {
    let browser = start_page()?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[folder]),
        |browser| browser.exists("#replica-map"),
    )?;
    Ok(browser)
}

#[test]
fn all_nodes_each_node_and_the_report_agree_on_a_cluster() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let browser = open(&nodes.0)?;
    assert_eq!(
        browser.text("#cause [data-problem='1'] .as-is")?,
        "Up to 512 lost"
    );
    assert_eq!(
        browser.text("#cause [data-problem='2'] .after")?,
        "About 160 lost"
    );
    assert_eq!(browser.count("#replica-map [data-problem]")?, 2);
    assert!(browser.text("#fix .commands")?.contains("--all-nodes"));
    let headline = browser.text("#verdict")?;

    let (missing, copied) = (
        "#replica-map .queue [data-paint=unread]",
        "#replica-map .queue [data-paint=rebuilt]",
    );
    assert!(browser.exists(missing)? && !browser.exists(copied)?);
    browser.click("#state-repaired")?;
    browser.wait_for_element(copied)?;
    assert!(!browser.exists(missing)?);
    browser.click("#state-started")?;

    browser.click("#to-preview")?;
    browser.wait_for("the report of all nodes", |browser| {
        let script = "return document.querySelector('#report-preview')?.shadowRoot?.textContent";
        Ok(browser
            .js(script, &serde_json::json!([]))?
            .to_string()
            .contains("node-3"))
    })?;
    browser.click("#export-close")?;

    // A view of one node says which that is, and the way back leads to all nodes.
    browser.click("[data-section='consumers']")?;
    browser.wait_for_hash("folder=n1")?;
    browser.wait_until_idle()?;
    assert!(browser.text("#one-node")?.contains("n1"));
    browser.click("[data-section='result']")?;
    browser.wait_for_element("#replica-map")?;
    assert_eq!(browser.text("#verdict")?, headline);

    browser.fill("#stores", "n3/data")?;
    browser.wait_for_hash("folder=n3")?;
    browser.wait_until_idle()?;
    browser.show("recovery")?;
    browser.wait_for_element("#happened")?;
    assert_eq!(browser.text("#verdict")?, headline);
    browser.show("result")?;
    assert!(browser.text("#one-node")?.contains("n3"));
    assert_eq!(browser.text("#verdict")?, headline);
    assert!(browser.text("#fix .commands")?.contains("--all-nodes"));
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

/// Replaces the folders of `names` with their summary files.
fn summarise(nodes: &TempDir, names: &[&str]) -> Result<()> {
    for folder in names.iter().map(|name| nodes.0.join(name)) {
        let mut command = Command::new(command_line()?);
        command.arg("summary").arg(folder.join("data"));
        let output = command
            .arg("-o")
            .arg(folder.with_extension("summary"))
            .output()?;
        assert!(output.status.success(), "{output:?}");
        std::fs::remove_dir_all(folder)?;
    }
    Ok(())
}

fn assert_way_to_node(browser: &Browser, node: &str) -> Result<()> {
    assert_eq!(browser.data("#advice", "action")?, "repair");
    assert_eq!(browser.count("#replicas [data-store]")?, 3);
    browser.click(&format!("#replicas [data-store='{node}']"))?;
    let hint = browser.text("#node-elsewhere")?;
    assert!(
        hint.contains(node) && hint.contains("storescope open"),
        "{hint}"
    );
    browser.click("#all-nodes")?;
    browser.wait_for_element("#replica-map")?;
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

fn save_report(browser: &Browser) -> Result<()> {
    browser.click("#report-save")?;
    browser.wait_for("the report", |browser| {
        Ok(has_text(
            &browser.text("#report-said")?,
            "report.saved",
            &[],
        ))
    })
}

#[test]
fn summary_files_open_like_their_nodes_with_or_without_a_store() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    summarise(&nodes, &["n2", "n3"])?;
    assert_way_to_node(&open(&nodes.0)?, "n2.summary")?;
    summarise(&nodes, &["n1"])?;
    let browser = open(&nodes.0)?;
    assert_way_to_node(&browser, "n1.summary")?;
    save_report(&browser)
}

#[test]
fn open_compares_nodes_on_other_hosts_and_names_them_in_the_repair() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    Page::shared()?;
    for first in ["n1:data", "n1/data"] {
        let mut command = Command::new(command_line()?);
        command
            .current_dir(&nodes.0)
            .args(["open", first, "n2:data", "n3:data"]);
        command
            .args([
                "--rsh",
                r#"sh -c 'cd {} && exec "$0" "$@"'"#,
                "--remote-program",
            ])
            .arg(command_line()?);
        let page = Page::served_by(command)?;
        let browser = Browser::start()?;
        browser.goto(page.url())?;
        browser.wait_for_element("#replica-map")?;
        let repair = browser.text("#fix .commands")?;
        assert!(
            [first, "n3:data", "--rsh"]
                .iter()
                .all(|word| repair.contains(word)),
            "{repair}"
        );
        assert_way_to_node(&browser, "n2:data")?;
        if first.contains(':') {
            save_report(&browser)?;
        } else {
            let headline = browser.text("#verdict")?;
            browser.click("[data-store]")?;
            browser.wait_for_element("#happened")?;
            assert_eq!(browser.text("#verdict")?, headline);
        }
    }
    Ok(())
}

/// Appends `rest` to the URL fragment.
fn extend_link(browser: &Browser, rest: &str) -> Result<()> {
    browser.wait_until_idle()?;
    browser.js("location.hash += arguments[0]", &serde_json::json!([rest]))?;
    Ok(())
}

fn choose_node(browser: &Browser) -> Result<()> {
    browser.click("#replicas [data-store='n3/data']")?;
    browser.wait_for_element("#node-alone")?;
    browser.wait_until_idle()
}

#[test]
fn a_saved_timeline_has_the_nodes_own_verdict_only_if_that_is_the_advice() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let browser = open(&nodes.0)?;
    choose_node(&browser)?;
    browser.click("#node-alone")?;
    browser.wait_for_element("#verdict .action")?;
    let lead = browser.text("#verdict .action")?;
    browser.show("recovery")?;
    let saved = || -> Result<String> {
        let svg = crate::picture::download(
            &browser,
            &["#picture-menu", "#picture-svg"],
            "storescope-timeline.svg",
        )?;
        Ok(String::from_utf8(svg)?)
    };
    assert!(saved()?.contains(lead.trim()), "{lead}");
    browser.click("#node-alone")?;
    let of_cluster = saved()?;
    assert!(!of_cluster.contains(lead.trim()) && of_cluster.contains("Do not start any node"));
    Ok(())
}

#[test]
fn a_node_with_changed_options_is_advised_alone() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let browser = open(&nodes.0)?;
    choose_node(&browser)?;
    browser.fill("#replicas-switch", "1")?;
    browser.wait_for_element("#one-node.edited")?;
    browser.wait_for_element("#advice:not(.of-cluster)")?;
    browser.click("#node-alone")?;
    browser.wait_for_element("#advice.of-cluster")?;
    assert!(!browser.hash()?.contains("replicas="));
    Ok(())
}

#[test]
fn a_cluster_gets_no_commands_for_a_startup_in_the_past() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let browser = open(&nodes.0)?;
    extend_link(&browser, "&at=1700000000000")?;
    browser.wait_for_element("#replicas #in-the-past")?;
    assert!(browser.exists("#startup-switch")? && !browser.exists("#fix .commands")?);
    browser.click("#to-now")?;
    browser.wait_for_element("#replicas #fix .commands")
}

#[test]
fn summaries_beside_a_store_are_found_inside_an_archive() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    summarise(&nodes, &["n2", "n3"])?;
    let mut tar = Command::new("tar");
    tar.args(["czf", "incident.tar.gz", "n1", "n2.summary", "n3.summary"]);
    assert!(tar.current_dir(&nodes.0).status()?.success());
    let browser = open(&nodes.0.join("incident.tar.gz"))?;
    assert_eq!(browser.count("#replicas [data-store]")?, 3);
    Ok(())
}

#[test]
fn the_capsule_and_the_link_of_a_cluster_have_its_result_and_no_names() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let author = open(&nodes.0)?;
    author.wait_until_idle()?;
    let shown = |browser: &Browser| -> Result<_> {
        Ok((browser.text("#verdict")?, browser.count("#fix > li")?))
    };
    let expected = shown(&author)?;
    let link = crate::links::copied_link(&author)?;
    let folder = TempDir::new("capsule", |_| {})?;
    let capsule = folder.0.join("case.zip");

    let by_link = Browser::start()?;
    by_link.goto(&link)?;
    by_link.wait_for_element("#replica-map")?;
    assert_eq!(shown(&by_link)?, expected);
    assert!(!by_link.text("body")?.contains("orders"));
    let saved = crate::picture::download(&by_link, &["#capsule-save"], "storescope-capsule.zip")?;
    std::fs::write(&capsule, saved)?;
    let reader = open(&capsule)?;
    assert_eq!(shown(&reader)?, expected);
    save_report(&reader)
}

#[test]
fn the_link_and_the_report_of_a_clusters_past_startup_say_so() -> Result<()> {
    let nodes = stores::kafka_cluster()?;
    let author = open(&nodes.0)?;
    extend_link(&author, "&at=1700000000000")?;
    author.wait_for_element("#replicas #in-the-past")?;
    author.wait_until_idle()?;
    let reader = Browser::start()?;
    reader.goto(&crate::links::copied_link(&author)?)?;
    reader.wait_for_element("#replicas #in-the-past")?;
    assert!(!reader.exists("#fix .commands")?);
    let report = crate::picture::download(&reader, &["#report-save"], "storescope-report.html")?;
    let report = String::from_utf8(report)?;
    assert!(report.contains("not advice for today") && !report.contains("--in-place"));
    Ok(())
}

#[test]
fn an_export_step_saves_the_messages_of_its_node() -> Result<()> {
    let nodes = stores::recorded("cluster", "rocketmq-controller-fork")?;
    let browser = open(&nodes.0)?;
    let saved = crate::picture::download(&browser, &["#fix [data-export]"], "fork-2.jsonl")?;
    assert_eq!(String::from_utf8(saved)?.lines().count(), 155);
    Ok(())
}
