//! The contents of the course: its pages, its lessons and the samples.

use crate::landing::preferences;
use crate::landing::render_sample_card;
use crate::landing::samples::{LessonTitle, Sample};
use storescope_language::{Language, keys};
use storescope_model::facts;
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

/// Returns the key of the setting that marks a lesson as answered.
pub fn answered_key(lesson: &str) -> String {
    format!("storescope.lesson.{lesson}")
}

impl LessonTitle {
    pub fn in_language(&self, language: Language) -> &str {
        match language {
            Language::English => &self.en,
            Language::Chinese => &self.zh,
        }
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
            is_answered: preferences::read_setting(&answered_key(&sample.id)).is_some(),
        })
    }
}

/// Renders the numbered lessons, the user's progress, and a button for the first lesson that is
/// not answered yet.
pub fn render_lessons(
    samples: &[Sample],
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
            <ol class="lessons">{ for links }</ol>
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

/// Renders all samples that are not lessons, each with the way to predict its result first.
pub fn render_all_samples(
    samples: &[Sample],
    language: Language,
    on_sample: &Callback<String>,
) -> Html {
    let stores = samples.iter().filter(|sample| sample.lesson.is_none());
    let item = |sample: &Sample| {
        html! {
            <li>
                { render_sample_card(sample, language, on_sample) }
                <a id={format!("predict-{}", sample.id)} href={format!("#{}", sample.question_fragment())}
                   aria-describedby={format!("sample-{}", sample.id)}>
                    { language.text(keys::SAMPLE_PREDICT) }
                </a>
            </li>
        }
    };
    html! {
        <section class="lesson-list" aria-labelledby="samples-head">
            <h2 id="samples-head">{ language.text(keys::FIRST_ALL_SAMPLES) }</h2>
            <ul class="samples">{ for stores.map(item) }</ul>
            <p><a id="to-designs" href="#designs">{ language.text(keys::FIRST_DESIGNS) }</a></p>
        </section>
    }
}
