//! The sentences and diagrams for recorded stores.

mod cause;
mod designs;
mod diagram;
mod happened;
mod on_disk;
mod past_damage;
mod preview;
mod slots;
mod summary;
mod unread_data;
mod versions;
