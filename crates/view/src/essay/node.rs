//! The HTML elements of the course.

use crate::common::element::Element;
use crate::course::control::Control;
use crate::course::essay::Essay;
use crate::course::scene::Scene;
use crate::navigation::route::Route;
use storescope_language::{Language, Sentence, TextStyle};
use storescope_texts::html::escape;
use storescope_texts::prose::{colour_of, spans};

/// What happens when the reader operates an element.
#[derive(Clone, Debug)]
pub enum Action {
    /// Shows a scene at once, which also ends a playback.
    Show(Scene),
    /// Plays a scene from its beginning, unless the reader prefers less motion.
    Break(Scene),
    /// Plays a scene from the step that it names.
    Play(Scene),
    /// Gives a control the value of this slider.
    Slide(Scene, Control),
    /// Scores an exercise, and plays it.
    Check(Scene),
    NextExercise(Essay),
    /// Opens a route, after which Back returns to the scene.
    Leave(Scene, Box<Route>),
}

/// An HTML element of the course.
pub type Node = Element<Action>;

/// Creates an element. An empty `class` adds no attribute.
pub(super) fn element(tag: &'static str, class: &str) -> Node {
    Node::new(tag, class.trim())
}

impl Node {
    /// Returns a text without slots, in the broker's own terms if it has that variant.
    pub fn prose(essay: Essay, key: &str, language: Language) -> Self {
        let key = &essay.text_key(key, language);
        let spans = spans(language.find(key).unwrap_or(key)).into_iter();
        Self {
            text_key: Some(key.to_owned()),
            ..spans
                .map(|(tag, class, words)| element(tag, class).with_text(words))
                .collect()
        }
    }

    pub(super) fn disabled_if(self, is_disabled: bool) -> Self {
        if is_disabled {
            self.with_attribute("disabled", "")
        } else {
            self
        }
    }

    /// A button that is used up keeps the focus, which a disabled one would lose.
    pub(super) fn on_if(self, is_possible: bool, action: Action) -> Self {
        if is_possible {
            self.on(action)
        } else {
            self.with_attribute("aria-disabled", true)
        }
    }

    /// Makes this a link from the section of `scene`.
    pub(super) fn leading_to(self, route: Route, scene: &Scene) -> Self {
        self.with_attribute("href", format!("#{}", route.fragment()))
            .on(Action::Leave(scene.clone(), Box::new(route)))
    }

    /// Returns the HTML, with disabled controls and `{{KEY}}` in place of each paragraph.
    pub fn template(&self) -> String {
        if let Some(key) = &self.text_key {
            return ["{{", key, "}}"].concat();
        }
        let mut inner = escape(&self.text).into_owned();
        inner.extend(self.children.iter().map(Self::template));
        let attributes = self
            .attributes
            .iter()
            .filter(|(name, _)| *name != "disabled");
        let mut open = self.tag.to_owned();
        open.extend(attributes.map(|(name, value)| format!(" {name}=\"{}\"", escape(value))));
        match self.tag {
            "" => inner,
            "input" => format!("<{open} disabled>"),
            "button" => format!("<{open} disabled>{inner}</button>"),
            tag @ ("section" | "figure" | "div" | "p") => format!("\n<{open}>{inner}</{tag}>"),
            tag => format!("<{open}>{inner}</{tag}>"),
        }
    }
}

impl FromIterator<Self> for Node {
    fn from_iter<I: IntoIterator<Item = Self>>(children: I) -> Self {
        Self::default().with_children(children)
    }
}

impl From<Option<Self>> for Node {
    fn from(node: Option<Self>) -> Self {
        node.unwrap_or_default()
    }
}

impl From<&str> for Node {
    fn from(text: &str) -> Self {
        Self::default().with_text(text)
    }
}

impl From<Sentence> for Node {
    fn from(sentence: Sentence) -> Self {
        let spans = sentence.0.into_iter().map(|span| {
            let node = match span.look {
                TextStyle::Plain => Self::default(),
                TextStyle::Strong => element("b", colour_of(&span.text)),
                TextStyle::Mono => element("code", ""),
            };
            node.with_text(span.text)
        });
        spans.collect()
    }
}
