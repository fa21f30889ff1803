//! The scenes of the essays' figures, and their stores as the Timeline builds them from a link.

use crate::lab::faults::{FaultInjectionResult, apply_actions};
use serde_json::{Value, json};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;
use storescope_view::course::control::Control;
use storescope_view::course::essay::{Essay, Section};
use storescope_view::course::figure::{Figure, Phrase};
use storescope_view::course::scene::Scene;
use storescope_view::navigation::route::{Route, StoreSource};

/// A figure with at most this many states is run in all of them.
const MAX_STATES: usize = 170;
const RANDOM_STATES: u32 = 100;

/// Returns a scene in which every control has a random value.
pub fn random_scene(section: &'static Section, seed: u32) -> Scene {
    let (scene, mut random) = (
        Scene::parse(section, ""),
        fastrand::Rng::with_seed(seed.into()),
    );
    if section.is_exercise() {
        return scene
            .with(Control::Level, seed % 4)
            .with(Control::Seed, seed);
    }
    section.controls.iter().fold(scene, |scene, control| {
        scene.with(*control, random.u32(control.range(section.essay)))
    })
}

/// Returns every state of a figure. If there are too many, it returns every value of each control,
/// and random combinations.
pub fn scenes(section: &'static Section) -> Vec<Scene> {
    let random = (0..RANDOM_STATES).map(|seed| random_scene(section, seed));
    if section.is_exercise() {
        return random.collect();
    }
    let first = Scene::parse(section, "");
    let values = |control: &Control| control.range(section.essay);
    let vary = |scene: &Scene, control: &Control| {
        Vec::from_iter(values(control).map(|value| scene.with(*control, value)))
    };
    let controls = section.controls.iter();
    if controls
        .clone()
        .map(|it| values(it).count())
        .product::<usize>()
        > MAX_STATES
    {
        return controls
            .flat_map(|it| vary(&first, it))
            .chain(random)
            .collect();
    }
    controls.fold(vec![first], |scenes, control| {
        scenes.iter().flat_map(|it| vary(it, control)).collect()
    })
}

pub fn scene(section: &str, state: &str) -> Scene {
    Scene::parse(Section::find(section).unwrap(), state)
}

/// Returns the values of a sentence as JSON.
pub fn values_of(phrase: &Phrase) -> Value {
    phrase
        .facts
        .iter()
        .map(|(name, fact)| (name.to_string(), json!(fact)))
        .collect()
}

/// Follows "Open on the Timeline".
pub fn open_link(essay: Essay, figure: &Figure) -> (FaultInjectionResult, RecoveryOptions) {
    let link = Route {
        asked: figure.options.clone(),
        ..Route::new(StoreSource::Sample(essay.sample()))
    };
    let options = Route::parse(&link.fragment()).asked;
    let mut store = Store::new("essay");
    for (path, bytes) in essay.empty_store() {
        store.insert(StorePath::new(path), Rc::new(bytes));
    }
    let store = edit::apply(&store, &options.edits).unwrap();
    (
        apply_actions(&store, &options, &options.actions).unwrap(),
        options,
    )
}

pub fn contents(store: &Store, path: &StorePath) -> Vec<u8> {
    let file = store.get(path).unwrap();
    let mut bytes = vec![0; file.size() as usize];
    file.read_exact_at(0, &mut bytes).unwrap();
    bytes
}
