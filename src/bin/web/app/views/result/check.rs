//! The Check view lists everything that is wrong with the store, including what recovery ignores,
//! with links to the bytes.

use super::server_log::ServerLogComparison;
use crate::app::query;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, send_query, sentence};
use storescope::facts;
use storescope::recovery::result::check_report::CheckReport;
use storescope::recovery::{Finding, Hazard, Severity};
use storescope::view_model::navigation::route::Navigation;
use yew::prelude::*;

/// The maximum number of findings shown.
const MAX_FINDINGS: usize = 500;

/// The worker's reply to the check query.
pub enum Msg {
    Checked(Box<CheckReport>),
}

/// The component of the Check view.
pub struct IntegrityCheckView {
    checked: Option<CheckReport>,
}

impl Component for IntegrityCheckView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        send_query(ctx, query::Check, Msg::Checked);
        Self { checked: None }
    }

    fn update(&mut self, _: &Context<Self>, Msg::Checked(checked): Msg) -> bool {
        self.checked = Some(*checked);
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        // List the findings of the recovery simulation too, in addition to those of the full check.
        let recovery_findings = &ctx.props().loaded.outcome.findings;
        let (Some(checked), recovery_findings) = (&self.checked, recovery_findings) else {
            return html! {
                <div class="view check-view" id="check-view"><p class="quiet say" role="status">{ language.text("check.running") }</p></div>
            };
        };
        let all: Vec<&Finding> = checked
            .findings
            .iter()
            .chain(recovery_findings.iter().filter(|one| {
                let is_same = |two: &Finding| two.id == one.id && two.place == one.place;
                !checked.findings.iter().any(is_same)
            }))
            .collect();
        let hidden = all.len().saturating_sub(MAX_FINDINGS);
        html! {
            <div class="view check-view" id="check-view" data-findings={checked.findings.len().to_string()}>
                <p class="say">{ sentence::render_sentence(&storescope::view_model::text::check_totals(checked, language)) }</p>
                if let Some(unread) = &checked.unread { <p class="problem-inline" role="alert">{ unread.to_string() }</p> }
                if all.is_empty() { <p class="say"><b>{ language.text("check.nothing") }</b></p> }
                <ul class="findings-list" tabindex="0" data-own-keys="true">
                    { for all.iter().take(MAX_FINDINGS).map(|finding| render_finding(finding, None, ctx.props())) }
                </ul>
                if hidden > 0 { <p class="quiet say">{ language.plain("check.more", &facts! { n = hidden }) }</p> }
                <ServerLogComparison ..ctx.props().clone() />
            </div>
        }
    }
}

/// Renders one finding with its severity and its links to the step and the bytes.
pub fn render_finding(finding: &Finding, title: Option<String>, props: &ViewProps) -> Html {
    let language = props.language;
    let (word, key) = match finding.severity {
        Severity::Error => ("error", "check.error"),
        Severity::Warning => ("warning", "check.warning"),
        Severity::Info => ("info", "check.info"),
    };
    let text = language.finding(finding);
    let dependent_step = finding.depends_on.as_ref().map(|on| on.step);
    let step = dependent_step.map(Some).or(finding.decisive.then(|| {
        let places = props.loaded.outcome.trace.steps.iter();
        let same = |step: &&storescope::recovery::Step| match (&step.place, &finding.place) {
            (Some(of_step), Some(place)) => of_step.file == place.file,
            _ => false,
        };
        places.rev().find(same).map(|step| step.number)
    }));
    let go = props.go.clone();
    let route = props.route.clone();
    html! {
        <li class={format!("finding {word}")} data-finding={finding.id.clone()}>
            <span class={format!("badge severity-{word}")}>{ language.text(key) }</span>
            <div>
                <p>{ for title.map(|title| html! { <><b>{ title }</b><br /></> }) }{ sentence::render_sentence(&text) }</p>
                <p class="quiet"><code>{ &finding.id }</code>
                    if finding.decisive { { " · " }{ language.text("check.decisive") } }
                    if let Some(Some(step)) = step {
                        { " " }<button class="small" data-step={step.to_string()} onclick={move |_| go.emit(Navigation::To(Box::new(route.at_step(step))))}>
                            { language.plain("check.step", &facts! { step = step }) }</button>
                    }
                    if let Some(place) = &finding.place { { " · " }<code>{ format!("{} @ {}+{}", place.file, place.offset, place.length) }</code> }
                </p>
                if let Some(place) = &finding.place { { render_show_in_view_buttons(place, props) } }
                if let Some(hazard) = &finding.hazard { { render_affected_messages(hazard, props) } }
            </div>
        </li>
    }
}

/// Renders links to the messages that startup harms without reporting an error. The first message
/// is skipped, because the finding already links to it.
fn render_affected_messages(hazard: &Hazard, props: &ViewProps) -> Html {
    let others = hazard.places.get(1..).unwrap_or(&[]);
    if others.is_empty() {
        return Html::default();
    }
    let facts = facts! { n = others.len() };
    html! {
        <details class="concerned">
            <summary>{ props.language.plain("check.concerned", &facts) }</summary>
            { for others.iter().map(|place| html! {
                <p class="quiet"><code>{ format!("{} @ {}+{}", place.file, place.offset, place.length) }</code>{ render_show_in_view_buttons(place, props) }</p>
            }) }
        </details>
    }
}
