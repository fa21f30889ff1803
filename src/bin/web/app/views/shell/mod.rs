//! The frame around the views: the header, the screen of an open store, the dialogs, and the
//! screens shown before a store is open.

mod author_notes;
pub mod explained_log;
mod export;
pub mod export_messages;
mod export_row;
pub mod header;
mod help;
pub mod inventory;
pub mod landing_example;
pub mod no_store;
mod node_menu;
pub mod nodes_screen;
mod notices;
mod palette;
pub mod progress;
mod report_figures;
mod report_preview;
mod settings;
mod tabs;
pub mod workbench;
