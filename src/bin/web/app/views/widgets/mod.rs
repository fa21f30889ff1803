//! Controls and helpers that several sections share.

pub mod byte_fields;
pub mod clipboard;
pub mod diagram_table;
pub mod download;
pub mod failure;
pub mod finding;
pub mod focus;
pub mod form;
pub mod grouped_table;
pub mod icon_button;
pub mod icons;
pub mod keyboard;
pub mod legend;
pub mod list_notes;
pub mod play_button;
pub mod recovery_player;
pub mod release_picker;
pub mod scroll;
pub mod svg;
pub mod table_head;
pub mod table_screen;
pub mod term_tooltips;
pub mod tracks;
pub mod view_links;
pub mod virtual_table;
pub mod width_observer;
