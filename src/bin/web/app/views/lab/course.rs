//! What makes the built-in lessons a course: the way from one to another, and a closing summary.

use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::form::select_value;
use crate::app::views::{CoursePlace, ViewProps};
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::course::essay::Section;
use storescope_view::course::scene::Scene;
use storescope_view::navigation::course::CourseRoute;
use storescope_view::navigation::route::{Navigation, Route};
use yew::prelude::*;

/// Renders the way back to the lesson's section, its number, the list of all lessons, and the
/// buttons for its neighbours.
pub fn render_navigation(course: &CoursePlace, props: &ViewProps) -> Html {
    let (language, CoursePlace { lessons, index }) = (props.language, course);
    let number = facts! { number = index + 1, of = lessons.len() };
    let button = |id: &'static str, key, index: Option<usize>| {
        let route = index.and_then(|index| Some(Route::parse(&lessons.get(index)?.url_fragment())));
        let onclick = route.map(|route| props.navigate_on_click(route));
        let disabled = onclick.is_none();
        html! { <button {id} {disabled} {onclick}>{ language.text(key) }</button> }
    };
    let options = (1..).zip(lessons).map(|(number, lesson)| {
        let title = lesson
            .lesson
            .as_ref()
            .map_or("", |title| title.in_language(language));
        html! {
            <option value={lesson.url_fragment()} selected={number == index + 1}>
                { format!("{number}. {title}") }
            </option>
        }
    });
    let onchange = props
        .on_navigate
        .reform(|event: Event| Navigation::To(Box::new(Route::parse(&select_value(&event)))));
    let all = language.text(keys::FIRST_LESSONS_LIST);
    let section =
        Section::all().find(|section| section.lessons.contains(&props.loaded.source.name()));
    let essay = section.map(|section| Route::to_course(CourseRoute::at(&Scene::opening(section))));
    html! {
        <nav class="course" aria-label={all}>
            if let Some(essay) = essay {
                <p class="real-store">
                    <b>{ language.text(keys::LESSON_REAL_STORE) }</b>
                    <a id="to-essay" href={format!("#{}", essay.fragment())}>{ language.text(keys::LESSON_ESSAY) }</a>
                </p>
            }
            <p id="lesson-number" class="quiet">{ language.plain(keys::LESSON_NUMBER, &number) }</p>
            <select id="lesson-list" aria-label={all} {onchange}>{ for options }</select>
            { button("lesson-previous", keys::LESSON_PREVIOUS, index.checked_sub(1)) }
            { button("lesson-next", keys::LESSON_NEXT, Some(index + 1)) }
        </nav>
    }
}

/// Renders the summary of the course, if the open lesson is its last.
pub fn render_closing(course: &CoursePlace, props: &ViewProps) -> Option<Html> {
    let language = props.language;
    let points = [
        keys::LESSON_CLOSING_1,
        keys::LESSON_CLOSING_2,
        keys::LESSON_CLOSING_3,
        keys::LESSON_CLOSING_4,
        keys::LESSON_CLOSING_5,
    ];
    let points = points.map(|key| language.sentence(key, &facts! {}));
    (course.index + 1 == course.lessons.len()).then(|| {
        html! {
            <section class="card" id="course-closing">
                <h2>{ language.text(keys::LESSON_CLOSING) }</h2>
                <ul>{ for points.iter().map(|point| html! { <li>{ render_sentence(point) }</li> }) }</ul>
                <p class="row">
                    <a class="button" href="#course=exercises&figure=rocketmq-exercise">
                        { language.text(keys::LESSON_CLOSING_RANDOM) }
                    </a>
                    <button class="primary" onclick={props.navigate_on_click(Route::default())}>
                        { language.text(keys::LESSON_CLOSING_TRY) }
                    </button>
                </p>
            </section>
        }
    })
}
