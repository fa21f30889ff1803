//! The ways into the course: the links to its pages, and the list of lessons.

use super::preferences;
use super::samples::Sample;
use storescope::facts;
use storescope::language::{Language, keys};
use yew::prelude::*;

/// Returns the id, the name and the description of each page of the course.
pub fn pages(language: Language) -> [(&'static str, &'static str, &'static str); 3] {
    let text = |key| language.text(key);
    [
        (
            "rocketmq",
            "RocketMQ",
            text(keys::FIRST_COURSE_ROCKETMQ_WHAT),
        ),
        ("kafka", "Kafka", text(keys::FIRST_COURSE_KAFKA_WHAT)),
        (
            "exercises",
            text(keys::FIRST_COURSE_EXERCISES),
            text(keys::FIRST_COURSE_EXERCISES_WHAT),
        ),
    ]
}

/// Renders a link to each page of the course.
pub(super) fn render_pages(language: Language) -> Html {
    let links = pages(language).map(|(id, name, title)| html! {
        <a class="button" id={format!("to-{id}")} href={format!("#course={id}")} {title}>{ name }</a>
    });
    html! {
        <nav class="course-pages" aria-labelledby="course-head">
            <h2 id="course-head">{ language.text(keys::FIRST_COURSE) }</h2>
            { for links }
        </nav>
    }
}

/// A lesson as the course lists it.
struct Lesson<'s> {
    id: &'s str,
    title: &'s str,
    is_answered: bool,
}

impl<'s> Lesson<'s> {
    /// Returns `None` if the sample is not a lesson.
    fn of(sample: &'s Sample, language: Language) -> Option<Self> {
        Some(Self {
            id: &sample.id,
            title: sample.lesson.as_ref()?.in_language(language),
            is_answered: preferences::is_lesson_answered(&sample.id),
        })
    }
}

/// Renders the numbered lessons, the user's progress, and a button for the first lesson that is
/// not answered yet.
pub fn render_lessons(
    samples: &[Sample],
    is_unfolded: bool,
    language: Language,
    on_sample: &Callback<String>,
) -> Html {
    let lessons: Vec<_> = samples
        .iter()
        .filter_map(|sample| Lesson::of(sample, language))
        .collect();
    let answered_count = lessons.iter().filter(|lesson| lesson.is_answered).count();
    let progress = facts! { done = answered_count, of = lessons.len() };
    let first_unanswered = (1usize..)
        .zip(&lessons)
        .find(|(_, lesson)| !lesson.is_answered);
    let links = lessons
        .iter()
        .map(|lesson| render_lesson_link(lesson, language, on_sample));
    let next_button = first_unanswered.map(|(number, lesson)| {
        let id = lesson.id.to_owned();
        html! {
            <button id="course-next" class="small" onclick={on_sample.reform(move |_| id.clone())}>
                { language.plain(keys::FIRST_LESSON_OPEN, &facts! { number = number }) }
            </button>
        }
    });
    html! {
        <section class="lesson-list" aria-labelledby="lessons-head">
            <div class="course-head">
                <h2 id="lessons-head">{ language.text(keys::FIRST_LESSONS) }</h2>
                <span id="course-progress">
                    { language.plain(keys::FIRST_LESSONS_PROGRESS, &progress) }
                </span>
                { next_button }
            </div>
            <details id="all-lessons" open={is_unfolded}>
                <summary>{ language.text(keys::FIRST_LESSONS_LIST) }</summary>
                <ol class="lessons">{ for links }</ol>
            </details>
        </section>
    }
}

fn render_lesson_link(
    lesson: &Lesson<'_>,
    language: Language,
    on_sample: &Callback<String>,
) -> Html {
    let id = lesson.id.to_owned();
    let mark = lesson.is_answered.then(
        || html! { <span aria-label={language.text(keys::FIRST_LESSON_TAKEN)}>{ " ✓" }</span> },
    );
    html! {
        <li>
            <button id={format!("sample-{id}")} class="lesson-link"
                    onclick={on_sample.reform(move |_| id.clone())}>
                { lesson.title.to_owned() }
                { mark }
            </button>
        </li>
    }
}
