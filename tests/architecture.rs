//! Tests of the project's structure: module dependencies, public interfaces, texts and
//! documentation.

mod support;

mod architecture {
    mod comments;
    mod direction;
    mod discarded_errors;
    mod docs;
    mod former_paths;
    mod holes;
    mod ids;
    mod language;
    mod open;
    mod released_paths;
    mod released_trait;
    mod releases;
    mod sentences;
    mod third_party_broker;
    mod toy;
    mod unsupported;
    mod version;
    mod writes;
}
