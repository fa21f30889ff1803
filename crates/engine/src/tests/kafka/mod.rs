//! What the engine makes of Kafka's directories.

mod consumer_offsets;
mod directories;
mod field_cases;
mod fillers;
mod losses;
mod metadata_texts;
mod partial;
mod plans;
mod retention;
mod shortcuts;
mod views;
