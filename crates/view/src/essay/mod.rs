//! Draws the pages of the course as HTML element trees. The application renders them, and the
//! essays' own pages are the same trees as text.
//!
//! | module | job |
//! |---|---|
//! | `node` | the elements, and what operating them does |
//! | `drawing` | one frame of a figure, and its basic shapes |
//! | `rows` | the rows of a figure |
//! | `figure` | a figure with its controls and its caption |
//! | `questions` | the questions below a figure |
//! | `page` | an essay or an exercise |
//! | `real_queue` | the queue of a lesson's store |

mod drawing;
mod figure;
mod node;
mod page;
mod questions;
mod real_queue;
mod rows;

pub use drawing::Simulated;
pub use figure::result_only;
pub use node::{Action, Node};
pub use page::{CoursePage, LessonLink};
pub use real_queue::real_queue;
