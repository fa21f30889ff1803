//! Runs the command line on stores that whole brokers wrote, and on the files of released versions.

#[cfg(unix)]
mod advice;
#[cfg(unix)]
mod reads;
#[cfg(unix)]
mod live;
mod released;
mod scratch;
mod screen;
