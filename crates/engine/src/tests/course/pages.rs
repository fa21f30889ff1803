//! Checks that the templates of the essays' own pages are what the application draws.
//!
//! `RECORD=1` writes them again.

use crate::simulation::simulate_figure;
use analysed::root;
use std::fs;
use storescope_language::Language;
use storescope_view::course::essay::{Essay, lesson_order};
use storescope_view::course::lesson::Lesson;
use storescope_view::course::question::Score;
use storescope_view::essay::{CoursePage, LessonLink, Simulated};
use storescope_view::navigation::course::CourseRoute;
use storescope_view::navigation::route::Route;

fn lesson_link(id: &str, language: Language) -> LessonLink {
    let text = fs::read_to_string(root().join(format!("lessons/{id}.toml"))).unwrap();
    let lesson = Lesson::read(&text).unwrap();
    let release = lesson
        .case
        .unwrap()
        .rsplit_once('/')
        .unwrap()
        .0
        .replace('/', "-");
    let mut route = Route::parse(&format!("sample={id}&release={release}&view=lesson"));
    route.asked.at = lesson.at;
    LessonLink {
        id: id.to_owned(),
        title: lesson.title.in_language(language).to_owned(),
        route,
    }
}

#[test]
fn the_built_pages_have_the_first_frames_of_the_simulation() {
    for essay in Essay::ALL {
        let route = CourseRoute::new(Some(essay));
        let figures = essay.sections().iter().map(|section| {
            let scene = route.scene(section);
            let figure = simulate_figure(&scene).unwrap();
            (section.id, Simulated { scene, figure })
        });
        let figures = figures.collect();
        for language in Language::ALL {
            let lessons: Vec<_> = lesson_order().map(|id| lesson_link(id, language)).collect();
            let page = CoursePage {
                route: &route,
                language,
                figures: &figures,
                lessons: &lessons,
                is_playing: false,
                score: Score::default(),
            };
            let template = page.draw().template() + "\n";
            let path = root()
                .join("crates/site/src/assembly/essays")
                .join(essay.page(language));
            if std::env::var_os("RECORD").is_some() {
                fs::write(&path, &template).unwrap();
            }
            assert!(
                fs::read_to_string(&path)
                    .unwrap()
                    .lines()
                    .eq(template.lines()),
                "{} is outdated: run this test with RECORD=1",
                path.display()
            );
        }
    }
}
