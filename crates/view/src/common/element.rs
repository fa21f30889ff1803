//! A tree of HTML or SVG elements that does not depend on a browser.

/// An element with its attributes and children, or with an empty tag only its contents.
#[derive(Clone, Debug, PartialEq)]
pub struct Element<A> {
    pub tag: &'static str,
    pub attributes: Vec<(&'static str, String)>,
    /// Unescaped text, which comes before the children.
    pub text: String,
    pub children: Vec<Self>,
    /// What happens when the user operates the element.
    pub action: Option<A>,
    /// The key of the text that the children show, if a template is to name it in their place.
    pub(crate) text_key: Option<String>,
}

impl<A> Default for Element<A> {
    fn default() -> Self {
        Self::new("", "")
    }
}

impl<A> Element<A> {
    /// Creates an element. An empty `class` adds no attribute.
    pub(crate) fn new(tag: &'static str, class: &str) -> Self {
        let class = (!class.is_empty()).then(|| ("class", class.to_owned()));
        Self {
            tag,
            attributes: class.into_iter().collect(),
            text: String::new(),
            children: Vec::new(),
            action: None,
            text_key: None,
        }
    }

    pub(crate) fn with_attribute(mut self, name: &'static str, value: impl ToString) -> Self {
        self.attributes.push((name, value.to_string()));
        self
    }

    pub(crate) fn with_text(mut self, text: impl ToString) -> Self {
        self.text = text.to_string();
        self
    }

    pub(crate) fn with_child(mut self, child: impl Into<Self>) -> Self {
        self.children.push(child.into());
        self
    }

    pub(crate) fn with_children(mut self, children: impl IntoIterator<Item = Self>) -> Self {
        self.children.extend(children);
        self
    }

    pub(crate) fn on(mut self, action: A) -> Self {
        self.action = Some(action);
        self
    }

    /// Returns the value of an attribute.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        let found = self.attributes.iter().find(|(key, _)| *key == name);
        found.map(|(_, value)| value.as_str())
    }

    /// Returns this element and all elements inside it.
    pub fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut pending = vec![self];
        std::iter::from_fn(move || {
            let next = pending.pop()?;
            pending.extend(next.children.iter().rev());
            Some(next)
        })
    }
}
