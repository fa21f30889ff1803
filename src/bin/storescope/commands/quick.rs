//! Shows the quick answer on a terminal before all of a large log is read, because the broker is
//! down in the meantime.

use super::cluster_screen::ClusterScreen;
use super::screen;
use crate::args::CommonArgs;
use crate::input;
use crate::progress::{show_progress_at_once, with_read_progress};
use crate::terminal::print_stderr_line;
use storescope_engine::Analysis;
use storescope_engine::analysis::nodes::{compare_quickly, read_all};
use storescope_engine::cluster::peer::{Peer, Result};
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_view::summary::Invocation;

/// Prints the quick headline of a store, unless the complete one needs no further file.
pub fn show_for_store(args: &CommonArgs, analysis: &Analysis) {
    if !args.is_awaited() {
        return;
    }
    let answer = with_read_progress(|progress| {
        let quick = analysis.quick_answer(progress)?;
        Some((quick.outcome(progress), quick))
    });
    if let Some((Ok(outcome), quick)) = answer {
        let headline = screen::summary_of(args, &quick, &outcome).headline;
        // Only `plan` takes the stores of other nodes, and prints the steps without acting.
        let name = if args.other_stores.is_empty() {
            "recover"
        } else {
            "plan"
        };
        let invocation = input::invocation(args, analysis.opened());
        show(args, &headline, invocation, name);
    }
}

/// Prints the quick headline of a cluster if its nodes have left files unread, and then has them
/// read those.
pub fn show_for_nodes(args: &CommonArgs, peers: &mut [&mut dyn Peer]) -> Result<()> {
    if args.depth.quick || !args.opens_nodes_quickly() {
        return Ok(());
    }
    if let Some(comparison) = compare_quickly(peers, &args.nodes.gone)? {
        let screen = ClusterScreen::new(args, &comparison);
        let invocation = screen.words().invocation.clone();
        show(args, &screen.headline, invocation, "replicas");
    }
    read_all(peers)
}

fn show(args: &CommonArgs, headline: &Sentence, invocation: Invocation, name: &'static str) {
    let facts = facts! { headline = headline.to_string() };
    let quick = Invocation {
        is_quick: true,
        is_full: false,
        ..invocation
    };
    print_stderr_line(&args.language.plain(keys::SCREEN_QUICK_HEADLINE, &facts));
    print_stderr_line(&args.language.plain(keys::SCREEN_QUICK_READING, &facts! {}));
    print_stderr_line(&format!("  {}", quick.command(name, &[])));
    show_progress_at_once();
}
