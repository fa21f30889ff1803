//! The question on which the steps depend. Its reply is kept in the route.

use crate::app::views::sentence;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::navigation::route::{Navigation, Route};
use storescope_view::summary::{DescribedStep, Summary};
use yew::prelude::*;

pub struct Question<'a> {
    pub route: &'a Route,
    pub language: Language,
    pub on_navigate: &'a Callback<Navigation>,
    /// True if the page has the files, and so can work out the advice for the other reply.
    pub can_analyse_again: bool,
}

impl Question<'_> {
    /// Renders the question with its two buttons, and the steps for the chosen reply.
    pub fn render_with_steps(
        &self,
        summary: &Summary,
        render: impl Fn(&[DescribedStep]) -> Html,
    ) -> Html {
        let Some(choice) = &summary.choice else {
            return html! { <ol id="fix">{ render(&summary.steps) }</ol> };
        };
        let is_denied = choice.is_denied_in(self.route);
        let is_yes = choice.assumes_yes != is_denied;
        let word = |yes| (self.language).text(if yes { keys::ASK_YES } else { keys::ASK_NO });
        let buttons = [("reply-yes", true), ("reply-no", false)].map(|(id, yes)| {
            let route = choice.route_with_reply(self.route, yes, self.can_analyse_again);
            let onclick = (self.on_navigate).reform(move |_| Navigation::To(Box::new(route.clone())));
            html! { <button {id} aria-pressed={(is_yes == yes).to_string()} {onclick}>{ word(yes) }</button> }
        });
        let assumption =
            (self.language).plain(keys::ASK_ASSUMED, &facts! { answer = word(is_yes) });
        html! {
            <>
                <section id="branches" role="group" aria-labelledby="question">
                    <h3 id="question">{ sentence::render_sentence(&choice.question) }</h3>
                    <div class="row">{ for buttons }<span class="quiet" role="status">{ assumption }</span></div>
                </section>
                <ol id="fix">{ render(if is_denied { &choice.other_steps } else { &summary.steps }) }</ol>
            </>
        }
    }
}
