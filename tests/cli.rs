//! Tests of the command line: its arguments, its input, its output and its exit statuses.

mod support;

mod cli {
    mod arguments;
    mod commands;
    mod folder;
    mod host;
    mod layouts;
    mod nodes;
    mod packing;
    mod plan_script;
    mod text_input;
}
