//! The HTTP server of `open`. It listens only on loopback, requires the token in every URL, and
//! rejects requests from other origins.

use super::nodes::ServedStore;
use super::page::{PageFiles, StaticFile};
use super::worker_process::HOST_SETTINGS_VARIABLE;
use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::ws::{Message, WebSocket, WebSocketUpgrade};
use axum::extract::{Path as UrlPath, Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use axum::serve::ListenerExt;
use futures_util::stream::{SplitSink, SplitStream};
use futures_util::{Sink, SinkExt, StreamExt};
use std::env;
use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::{Mutex, mpsc};

/// Binds a loopback port. With port 0 the operating system picks a free one.
pub fn bind_loopback(port: u16) -> io::Result<TcpListener> {
    let bound = TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    bound.map_err(|error| io::Error::new(error.kind(), format!("port {port}: {error}")))
}

struct ServerState {
    page: PageFiles,
    stores: Vec<ServedStore>,
}

/// Serves the page and its WebSockets below `/{token}/` until the process ends.
pub fn serve(
    listener: TcpListener,
    token: &str,
    page: PageFiles,
    stores: Vec<ServedStore>,
) -> io::Result<()> {
    let state = Arc::new(ServerState { page, stores });
    let app = router(token, state);
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let listener = tokio::net::TcpListener::from_std(listener)?;
        // Disable Nagle's algorithm, because the page needs replies within one animation frame. A
        // failure here only adds latency.
        let listener = listener.tap_io(|socket| drop(socket.set_nodelay(true)));
        axum::serve(listener, app).await
    })
}

/// Returns the routes. Each starts with `token`, so only a client that knows it is served.
fn router(token: &str, state: Arc<ServerState>) -> Router {
    let redirect_to_page = Redirect::permanent(&format!("/{token}/"));
    Router::new()
        .route(&format!("/{token}"), get(async || redirect_to_page))
        .route(
            &format!("/{token}/"),
            get(|state| serve_file(state, UrlPath(String::new()))),
        )
        .route(
            &format!("/{token}/reader/{{node}}"),
            get(upgrade_worker_socket),
        )
        .route(&format!("/{token}/{{*name}}"), get(serve_file))
        .with_state(state)
        .layer(middleware::from_fn(enforce_same_origin))
}

/// Rejects a foreign `Host` or `Origin` header to prevent DNS rebinding and cross-site requests,
/// and adds security headers.
async fn enforce_same_origin(request: Request, next: Next) -> Response {
    let headers = request.headers();
    let Some(host) = header_text(headers, header::HOST).filter(|host| is_loopback(host)) else {
        return StatusCode::FORBIDDEN.into_response();
    };
    let origin = header_text(headers, header::ORIGIN);
    if origin.is_some_and(|origin| origin != format!("http://{host}")) {
        return StatusCode::FORBIDDEN.into_response();
    }
    let policy = format!(
        "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; style-src 'self'; img-src 'self' data:; \
         connect-src 'self' ws://{host}; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    );
    // Nothing is served without its policy.
    let Ok(policy) = HeaderValue::from_str(&policy) else {
        return StatusCode::FORBIDDEN.into_response();
    };
    let mut response = next.run(request).await;
    add_security_headers(&mut response, policy);
    response
}

/// Adds the content security `policy`, and the headers that are the same for every response.
fn add_security_headers(response: &mut Response, policy: HeaderValue) {
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_SECURITY_POLICY, policy);
    for (name, value) in [
        // These two headers allow the page's workers to share memory.
        ("cross-origin-embedder-policy", "require-corp"),
        ("cross-origin-opener-policy", "same-origin"),
        ("cross-origin-resource-policy", "same-origin"),
        ("referrer-policy", "no-referrer"),
        ("x-content-type-options", "nosniff"),
        ("cache-control", "no-store"),
    ] {
        headers.insert(
            HeaderName::from_static(name),
            HeaderValue::from_static(value),
        );
    }
}

fn header_text(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

/// Returns true if the `Host` header names loopback. Any port is accepted, because an SSH tunnel
/// may use a different one. Such a tunnel also listens on IPv6 loopback.
fn is_loopback(host: &str) -> bool {
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    host == "[::1]" || matches!(name, "127.0.0.1" | "localhost" | "[::1]")
}

async fn serve_file(
    State(served): State<Arc<ServerState>>,
    UrlPath(name): UrlPath<String>,
) -> Response {
    let Some(StaticFile {
        kind,
        bytes,
        is_gzip,
    }) = served.page.file_for_url_path(&name)
    else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let mut response = Response::builder().header(header::CONTENT_TYPE, kind);
    if is_gzip {
        response = response.header(header::CONTENT_ENCODING, "gzip");
    }
    response
        .body(Body::from(bytes.to_owned()))
        .unwrap_or_default()
}

/// The size limit of a WebSocket message. It must exceed the largest requests, which carry a pasted
/// server log or the page's own HTML.
const MAX_MESSAGE_BYTES: usize = 1 << 30;

async fn upgrade_worker_socket(
    State(served): State<Arc<ServerState>>,
    UrlPath(node): UrlPath<usize>,
    socket: WebSocketUpgrade,
) -> Response {
    if node >= served.stores.len() {
        return StatusCode::NOT_FOUND.into_response();
    }
    socket
        .max_message_size(MAX_MESSAGE_BYTES)
        .max_frame_size(MAX_MESSAGE_BYTES)
        .on_upgrade(async move |socket| {
            if let Err(error) = relay_to_worker_process(socket, &served.stores[node]).await {
                crate::terminal::print_error(&format!("a worker process failed: {error}"));
            }
        })
}

/// Returns the path of this executable. `/proc/self/exe` works even if the file on disk has been
/// replaced. Without `/proc`, as in a bare chroot, the last resort is the name under which the
/// program was invoked.
fn own_executable() -> PathBuf {
    let running = Path::new("/proc/self/exe");
    if running.exists() {
        return running.to_owned();
    }
    env::current_exe().unwrap_or_else(|_| env::args_os().next().unwrap_or_default().into())
}

/// The interval between WebSocket pings. It is under a minute, because proxies and tunnels commonly
/// close a connection idle for that long.
const PING_INTERVAL: Duration = Duration::from_secs(20);

/// Keeps an idle socket open. Returns when the socket is closed.
async fn send_pings(socket: &Mutex<impl Sink<Message> + Unpin>, interval: Duration) {
    loop {
        tokio::time::sleep(interval).await;
        let sent = socket.lock().await.send(Message::Ping(Bytes::new())).await;
        if sent.is_err() {
            return;
        }
    }
}

/// Starts a child that answers requests about `store`. It is killed on drop.
fn spawn_worker_process(store: &ServedStore) -> io::Result<Child> {
    Command::new(own_executable())
        .args(["open", "--reader", "--"])
        .args(&store.paths)
        .env(HOST_SETTINGS_VARIABLE, serde_json::to_string(&store.host)?)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .kill_on_drop(true)
        .spawn()
}

/// Relays frames between a worker's WebSocket and a new child process. When either side ends, so
/// does the other.
async fn relay_to_worker_process(socket: WebSocket, store: &ServedStore) -> io::Result<()> {
    let mut process = spawn_worker_process(store)?;
    let (Some(mut requests), Some(mut responses)) = (process.stdin.take(), process.stdout.take())
    else {
        unreachable!("the child was spawned with both pipes");
    };
    let (to_page, mut from_page) = socket.split();
    let to_page = Mutex::new(to_page);
    // A busy child does not read its pipe. Requests queue here, so that the socket is still read
    // and a closed page is noticed.
    let (sender, mut queue) = mpsc::unbounded_channel();
    tokio::select! {
        () = queue_requests(&mut from_page, &sender) => return Ok(()),
        () = send_pings(&to_page, PING_INTERVAL) => return Ok(()),
        result = write_requests(&mut queue, &mut requests) => result?,
        result = forward_responses(&mut responses, &to_page) => result?,
    }
    // The child ended before the page closed the socket.
    match process.wait().await? {
        status if status.success() => Ok(()),
        status => Err(io::Error::other(status.to_string())),
    }
}

/// Queues the page's requests until it closes the socket. A socket error means that the page is
/// gone, so it counts as a normal close.
async fn queue_requests(
    from_page: &mut SplitStream<WebSocket>,
    queue: &mpsc::UnboundedSender<Bytes>,
) {
    while let Some(Ok(message)) = from_page.next().await {
        if let Message::Binary(bytes) = message {
            // Sending cannot fail, because the relay keeps the receiver until it ends.
            let _ = queue.send(bytes);
        }
    }
}

/// Writes each queued request to the child, with its length in front.
async fn write_requests(
    queue: &mut mpsc::UnboundedReceiver<Bytes>,
    child: &mut ChildStdin,
) -> io::Result<()> {
    while let Some(bytes) = queue.recv().await {
        let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
        child.write_u32_le(length).await?;
        child.write_all(&bytes).await?;
        child.flush().await?;
    }
    Ok(())
}

/// Sends each response of the child to the page, until the child closes its output.
async fn forward_responses(
    child: &mut ChildStdout,
    to_page: &Mutex<SplitSink<WebSocket, Message>>,
) -> io::Result<()> {
    loop {
        let length = match child.read_u32_le().await {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(()),
            result => result?,
        };
        let mut bytes = vec![0; usize::try_from(length).map_err(io::Error::other)?];
        child.read_exact(&mut bytes).await?;
        let message = Message::Binary(bytes.into());
        to_page
            .lock()
            .await
            .send(message)
            .await
            .map_err(io::Error::other)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_names_are_accepted_as_the_host() {
        for host in ["localhost:80", "127.0.0.1", "[::1]:8080", "[::1]"] {
            assert!(is_loopback(host), "{host}");
        }
        for host in ["example.com:80", "[::2]:8080", "[::1].example.com", ""] {
            assert!(!is_loopback(host), "{host}");
        }
    }

    #[tokio::test]
    async fn an_idle_socket_gets_pings_until_it_is_closed() {
        let pings = std::cell::Cell::new(0_u8);
        let closed_at_the_third = futures_util::sink::unfold((), |(), message: Message| {
            assert!(matches!(message, Message::Ping(_)));
            pings.set(pings.get().saturating_add(1));
            std::future::ready(if pings.get() < 3 { Ok(()) } else { Err(()) })
        });
        send_pings(&Mutex::new(Box::pin(closed_at_the_third)), Duration::ZERO).await;
        assert_eq!(pings.get(), 3);
    }
}
