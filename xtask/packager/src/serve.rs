//! A small web server for the built page, with the security headers that a production host should
//! send.
//!
//! It answers GET and HEAD on the loopback interface, and reads nothing outside its directory. It
//! has no caching or range requests. If you need those, put `dist/` on a real server with the same
//! headers.

use crate::{Result, site::content_type};
use axum::{
    Router,
    http::{Method, StatusCode, Uri, header},
    response::{IntoResponse, Response},
};
use percent_encoding::percent_decode_str;
use std::{
    fs,
    io::{self, Write},
    net::{Ipv4Addr, TcpListener},
    path::{Path, PathBuf},
    process, thread,
};

/// The number of further ports to try if the requested one is in use.
const MORE_PORTS: u16 = 100;

/// The headers of every response. `Trunk.toml` repeats them for `trunk serve`.
const HEADERS: [(&str, &str); 6] = [
    // The policy allows scripts, wasm and workers only from this origin, and forbids inline code
    // and all contact with other hosts. The page therefore cannot upload the user's store files.
    (
        "Content-Security-Policy",
        "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; style-src 'self'; \
         img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ),
    // The next two headers enable cross-origin isolation, which a browser requires for memory
    // shared between workers.
    ("Cross-Origin-Embedder-Policy", "require-corp"),
    ("Cross-Origin-Opener-Policy", "same-origin"),
    ("Cross-Origin-Resource-Policy", "same-origin"),
    ("Referrer-Policy", "no-referrer"),
    ("X-Content-Type-Options", "nosniff"),
];

/// Serves the directory until the process exits.
pub fn serve(dist: &Path, port: u16) -> Result<()> {
    let listener = listen(port)?;
    println!("serving http://{}/", listener.local_addr()?);
    io::stdout().flush()?; // another program may be waiting for this line on a pipe
    Ok(answer_requests(listener, dist.to_owned())?)
}

fn answer_requests(listener: TcpListener, dist: PathBuf) -> io::Result<()> {
    let handler =
        move |method: Method, uri: Uri| async move { respond(&method, uri.path(), &dist) };
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let listener = tokio::net::TcpListener::from_std(listener)?;
        axum::serve(listener, Router::new().fallback(handler)).await
    })
}

/// Exits the process when standard input closes. That happens when the parent process ends, even if
/// it is killed.
pub fn end_when_stdin_closes() {
    thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        process::exit(0);
    });
}

/// Binds the first free port from `port` on. Port 0 lets the operating system choose.
fn listen(port: u16) -> Result<TcpListener> {
    for candidate in port..=port.saturating_add(MORE_PORTS) {
        match TcpListener::bind((Ipv4Addr::LOCALHOST, candidate)) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
            listener => return Ok(listener?),
        }
    }
    Err(format!("port {port} and the {MORE_PORTS} after it are all in use").into())
}

fn respond(method: &Method, target: &str, dist: &Path) -> Response {
    let own_headers = [
        (header::ALLOW, "GET, HEAD"),
        (header::CACHE_CONTROL, "no-store"),
    ];
    (HEADERS, own_headers, read_file(method, target, dist)).into_response()
}

/// Returns the requested file with its media type, or a status with its reason.
fn read_file(
    method: &Method,
    target: &str,
    dist: &Path,
) -> std::result::Result<Response, (StatusCode, &'static str)> {
    if !matches!(*method, Method::GET | Method::HEAD) {
        return Err((
            StatusCode::METHOD_NOT_ALLOWED,
            "only GET and HEAD are served\n",
        ));
    }
    let file = requested_file(target).ok_or((StatusCode::BAD_REQUEST, "invalid path\n"))?;
    let body = fs::read(dist.join(&file))
        .map_err(|_| (StatusCode::NOT_FOUND, "there is no such file\n"))?;
    Ok(([(header::CONTENT_TYPE, content_type(&file))], body).into_response())
}

/// Returns the requested file's path relative to the served directory, or `None` if the path would
/// leave it.
fn requested_file(target: &str) -> Option<PathBuf> {
    let path = target.split(['?', '#']).next()?.strip_prefix('/')?;
    match path {
        "" => Some("index.html".into()),
        // A browser asks for this if a document, such as an image, names no icon.
        "favicon.ico" => Some("icon.svg".into()),
        _ => path.split('/').map(file_name).collect(),
    }
}

/// Decodes and validates one path segment. Decoding comes first, because `%2e%2e%2f` also means
/// `../`.
fn file_name(encoded: &str) -> Option<String> {
    let name = percent_decoded(encoded)?;
    let is_unsafe = matches!(name.as_str(), "" | "." | "..")
        || name.contains(['/', '\\', '\0'])
        || name.contains(':'); // a drive, on Windows
    (!is_unsafe).then_some(name)
}

/// Decodes `%XX` escapes. Sample stores need this, because RocketMQ has topics such as
/// `%RETRY%group`.
fn percent_decoded(encoded: &str) -> Option<String> {
    // The decoder would keep a malformed escape as it is.
    let is_escape = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let decoded = percent_decode_str(encoded).decode_utf8().ok()?;
    encoded
        .split('%')
        .skip(1)
        .all(is_escape)
        .then(|| decoded.into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace;
    use std::net::TcpStream;

    #[test]
    fn the_default_icon_of_a_browser_is_the_icon_of_the_page() {
        assert_eq!(requested_file("/favicon.ico"), Some("icon.svg".into()));
    }

    fn path(target: &str) -> Option<String> {
        requested_file(target).map(|file| file.to_string_lossy().replace('\\', "/"))
    }

    #[test]
    fn a_request_names_a_file_of_the_page() {
        assert_eq!(path("/").as_deref(), Some("index.html"));
        assert_eq!(path("/?step=31#top").as_deref(), Some("index.html"));
        assert_eq!(path("/web.js?1").as_deref(), Some("web.js"));
        assert_eq!(
            path("/samples/a/%25RETRY%25cg/0").as_deref(),
            Some("samples/a/%RETRY%cg/0")
        );
    }

    #[test]
    fn no_request_leads_out_of_the_folder() {
        for target in [
            "",
            "web.js",
            "/..",
            "/../Cargo.toml",
            "/samples/../../Cargo.toml",
            "/%2e%2e/Cargo.toml",
            "/..%2fCargo.toml",
            "/..%5cCargo.toml",
            "/C:/boot.ini",
            "//etc/passwd",
            "/./web.js",
            "/samples/",
            "/a%00b",
            "/%ff",
            "/%2",
            "/%+1",
        ] {
            assert_eq!(path(target), None, "{target}");
        }
    }

    /// Sends one request to a new server for `static/`. Returns the headers and the body.
    fn exchange(request: &str) -> Result<(String, String)> {
        let listener = listen(0)?;
        let address = listener.local_addr()?;
        assert!(address.ip().is_loopback());
        thread::spawn(|| answer_requests(listener, workspace::root().join("static")));
        let mut connection = TcpStream::connect(address)?;
        write!(
            connection,
            "{request} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
        )?;
        let response = io::read_to_string(connection)?;
        let (headers, body) = response.split_once("\r\n\r\n").ok_or("no headers")?;
        Ok((format!("{headers}\r\n"), body.to_owned()))
    }

    #[test]
    fn a_file_is_served_with_its_type_and_length() -> Result<()> {
        let icon = fs::read_to_string(workspace::root().join("static/icon.svg"))?;
        for (request, expected) in [("GET /icon.svg?1", icon.as_str()), ("HEAD /icon.svg", "")] {
            let (headers, body) = exchange(request)?;
            assert!(
                headers.contains("content-type: image/svg+xml\r\n"),
                "{headers}"
            );
            assert!(
                headers.contains(&format!("content-length: {}\r\n", icon.len())),
                "{headers}"
            );
            assert_eq!(body, expected);
        }
        Ok(())
    }

    #[test]
    fn only_reading_is_allowed() -> Result<()> {
        let (headers, _) = exchange("POST /icon.svg")?;
        assert!(headers.starts_with("HTTP/1.1 405"), "{headers}");
        assert!(headers.contains("allow: GET, HEAD\r\n"), "{headers}");
        Ok(())
    }

    #[test]
    fn every_response_has_the_security_headers() -> Result<()> {
        for (request, status) in [
            ("GET /icon.svg", 200),
            ("GET /../Cargo.toml", 400),
            ("GET /missing", 404),
            ("PUT /icon.svg", 405),
        ] {
            let (headers, _) = exchange(request)?;
            assert!(
                headers.starts_with(&format!("HTTP/1.1 {status}")),
                "{headers}"
            );
            for (name, value) in HEADERS {
                let line = format!("\r\n{}: {value}\r\n", name.to_lowercase());
                assert!(headers.contains(&line), "{request}: {name}");
            }
        }
        Ok(())
    }

    #[test]
    fn trunk_serves_under_the_same_headers() {
        let trunk = include_str!("../../../Trunk.toml");
        let (_, section) = trunk.split_once("[serve.headers]\n").unwrap_or_default();
        let expected: Vec<String> = HEADERS
            .iter()
            .map(|(name, value)| format!("{name} = \"{value}\""))
            .collect();
        assert_eq!(section.lines().collect::<Vec<_>>(), expected);
    }

    #[test]
    fn the_next_port_is_used_if_one_is_taken() -> Result<()> {
        let first = listen(0)?;
        let taken = first.local_addr()?.port();
        assert_ne!(listen(taken)?.local_addr()?.port(), taken);
        Ok(())
    }
}
