//! The list of the samples and lessons that the landing page offers.

use super::fetch::{await_promise, fetch_asset};
use crate::js;
use serde::Deserialize;
use storescope_view::course::essay::lesson_order;
use wasm_bindgen::JsValue;

/// A row of `samples/index.json`.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Sample {
    pub id: String,
    /// The release that wrote the store, such as `rocketmq-4.9.3`.
    pub release: String,
    pub bytes: u64,
    /// The startup time in Unix milliseconds, if the result depends on it.
    #[serde(default)]
    pub at: Option<i64>,
    /// The title of the lesson (a quiz about this sample's recovery), if the sample has one.
    #[serde(default)]
    pub lesson: Option<LessonTitle>,
    /// True if a complete broker wrote the store.
    #[serde(default)]
    pub default_settings: bool,
    /// The view in which the sample opens, unless that is the story at the sample's own step.
    #[serde(default)]
    view: Option<String>,
}

impl Sample {
    /// Returns the URL fragment that opens the sample with the release that wrote it. A lesson
    /// opens at its question.
    pub fn url_fragment(&self) -> String {
        match (&self.lesson, &self.view) {
            (Some(_), _) => self.question_fragment(),
            (None, Some(view)) => self.fragment_with(&format!("&view={view}")),
            (None, None) => self.fragment_with(""),
        }
    }

    /// Returns the URL fragment that hides the result until the user has predicted it.
    pub fn question_fragment(&self) -> String {
        self.fragment_with("&view=lesson")
    }

    fn fragment_with(&self, view: &str) -> String {
        let Self { id, release, .. } = self;
        let at = self.at.map(|at| format!("&at={at}")).unwrap_or_default();
        format!("sample={id}&release={release}{at}{view}")
    }
}

/// A lesson's title in each language.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct LessonTitle {
    pub en: String,
    pub zh: String,
}

/// Fetches the list of samples. The lessons come last, in the order of the essays.
pub async fn fetch_sample_list() -> Result<Vec<Sample>, String> {
    let response = fetch_asset("samples/index.json").await?;
    let list = response.json().map_err(|error| js::error_message(&error))?;
    let list: JsValue = await_promise(list).await?;
    let list = serde_wasm_bindgen::from_value(list);
    let mut list: Vec<Sample> = list.map_err(|error| error.to_string())?;
    list.sort_by_cached_key(|sample| lesson_order().position(|id| id == sample.id));
    Ok(list)
}
