//! The errors of the operating system, the JVM and the network, which are the same for all brokers.
//!
//! Windows translates its messages, so its errors are also recognised by their frames.

use super::catalog::Impact::{Fails, Harmless};
use super::catalog::{KnownLine, OTHER};
use crate::finding::MIXED_OWNERS;
use crate::ids;

/// The lines that end every failed start of the JVM, whatever its cause.
pub(super) const JVM_GIVES_UP: &[&str] = &[
    "Could not create the Java Virtual Machine",
    "Error occurred during initialization of VM",
    "A fatal exception has occurred. Program will exit",
];

/// The id of the lines that say that the process was killed from outside.
pub(super) const KILLED: &str = "killed";

/// The ids of a broker's own findings for errors of the host.
pub struct HostIds {
    pub no_space: &'static str,
    pub windows: &'static str,
    pub port_in_use: &'static str,
}

/// Marks a line as an error of the host, which outranks a claim that a file is damaged.
pub fn host_error(name: &'static str) -> KnownLine {
    let mut line = Fails.text(name).cure(name).generic();
    line.is_host_error = true;
    line
}

/// Returns the errors of the host. A specific error precedes a general one.
pub fn host_lines(ids: &HostIds) -> Vec<KnownLine> {
    let mut lines = limit_lines(ids);
    lines.extend(access_lines(ids));
    lines.extend(process_lines());
    lines
}

fn limit_lines(ids: &HostIds) -> Vec<KnownLine> {
    vec![
        host_error("disk-full").id(ids.no_space).matching(&[
            "No space left on device",
            "not enough space on the disk",
            "设备上没有空间",
            "磁盘空间不足",
            "Auf dem Gerät ist kein Speicherplatz",
            "nicht genug Speicherplatz auf dem Datenträger",
            "Aucun espace disponible sur le",
            "No queda espacio en el dispositivo",
        ]),
        host_error("quota").matching(&["Disk quota exceeded", "Quota exceeded)", "超出磁盘限额"]),
        host_error("file-size-limit").matching(&["Exception: File too large", ": File too large"]),
        host_error("open-files").matching(&["Too many open files", "打开的文件过多"]),
        host_error("map-failed").matching(&[
            "OutOfMemoryError: Map failed",
            "IOException: Map failed",
            "Attempt to protect stack guard pages failed",
        ]),
        host_error("threads").matching(&[
            "unable to create * native thread",
            "pthread_create failed",
            "Cannot create # GC thread",
        ]),
        host_error("direct-memory").matching(&[
            "OutOfMemoryError: Direct buffer memory",
            "bytes of direct buffer memory",
            "OutOfDirectMemoryError",
        ]),
        host_error("host-memory").matching(&[
            "insufficient memory for the Java Runtime",
            "Cannot allocate memory",
            "Could not reserve enough space for",
            "Native memory allocation (",
            "paging file is too small",
            "页面文件太小",
            "无法分配内存",
        ]),
        host_error("heap").matching(&["java.lang.OutOfMemoryError", "OutOfMemoryError: Java heap"]),
    ]
}

fn access_lines(ids: &HostIds) -> Vec<KnownLine> {
    vec![
        host_error("port-in-use").id(ids.port_in_use).matching(&[
            "Address already in use",
            "port is already allocated",
            "Only one usage of each socket address",
            "BindException: Address in use",
            "地址已在使用",
        ]),
        host_error("address").matching(&[
            "Cannot assign requested address",
            "无法指定被请求的地址",
            "Can't assign requested address",
            "Socket server failed to bind to",
            "BindException",
            "SocketException: Permission denied && bind",
        ]),
        host_error("read-only")
            .id(ids::STORE_READ_ONLY)
            .matching(&["Read-only file system", "只读文件系统"]),
        host_error("io-error").matching(&[
            "Input/output error",
            "Structure needs cleaning",
            "Data error (cyclic redundancy check)",
            "输入/输出错误",
        ]),
        host_error("network-file-system").matching(&[
            "No locks available",
            "IOException && .lock0(",
            "Stale file handle",
            "Stale NFS file handle",
            "Transport endpoint is not connected && FileSystemException",
            "IOException: Host is down",
            "IOException: Remote I/O error",
        ]),
        host_error("file-busy").matching(&["Device or resource busy", ": Resource busy"]),
        host_error("no-mmap").matching(&[
            "IOException: Invalid argument && .map0(",
            "IOException: No such device && .map0(",
            "IOException: Invalid argument && .force0(",
            "IOException: Operation not supported",
            "IOException: Function not implemented",
            "IOException: Invalid argument && .setLength",
            "IOException: Operation not permitted && .setLength",
        ]),
        // This precedes the permission line, which matches any `AccessDeniedException`.
        host_error("k-windows").id(ids.windows).matching(&[
            "being used by another process",
            "另一个程序正在使用此文件",
            "user-mapped section open",
            "使用用户映射区域打开",
            "FileSystemException: {path} && sun.nio.fs.Windows",
            "FileSystemException: #:/*: ",
            "AccessDeniedException: {path} -> && WindowsFileCopy.move(",
            "AccessDeniedException: #:/* -> ",
            "IOException && RandomAccessFile.setLength && #:/*.timeindex",
        ]),
        host_error("permission").id(MIXED_OWNERS).matching(&[
            "{path} (Permission denied)",
            "{path} (Access is denied)",
            "{path} (权限不够)",
            "{path} (拒绝访问",
            "AccessDeniedException: {path}",
            "FileSystemException: {path}: Operation not permitted",
            "Permission denied",
            "Operation not permitted",
            "AccessDeniedException",
            "权限不够",
        ]),
        host_error("folder-for-file")
            .id(ids::FOLDER_FOR_FILE)
            .matching(&[
                "{path} (Is a directory)",
                "{path} (是一个目录)",
                "Exception: Is a directory",
                ": Is a directory",
            ]),
        host_error("file-for-folder").matching(&["(Not a directory)", ": Not a directory"]),
    ]
}

fn process_lines() -> Vec<KnownLine> {
    vec![
        host_error("mapped-file-fault").matching(&[
            "SIGBUS (0x",
            "(SIGBUS)",
            "Stacktrace for the failing thread && Index.append(",
            "EXCEPTION_IN_PAGE_ERROR",
            "a fault occurred in * unsafe memory access",
        ]),
        host_error("jvm-crash").matching(&[
            "A fatal error has been detected by the Java Runtime",
            "SIGSEGV (0x",
            "exited with code 139",
            "exited (139)",
            "Exit Code: 139",
            "exited with code 134",
            "Stacktrace for the failing thread",
            "Segfault detected, aborting process",
            "SIGILL (0x",
            "Event: # Thread 0x",
            "siginfo: si_signo",
            "Aborted (core dumped)",
            "Native frames: (J=compiled",
            "Problematic frame:",
            "EXCEPTION_ACCESS_VIOLATION",
        ]),
        host_error(KILLED).matching(&[
            // `docker inspect` also lists this word with `false`.
            "Reason: OOMKilled",
            "OOMKilled\": true",
            "0/# OOMKilled",
            "1/# OOMKilled",
            "was OOMKilled",
            "Out of memory: Kill",
            "exited with code 137",
            "exited (137)",
            "Exit 137",
            "ExitCode\": 137",
            "exit code 137",
            "exit status 137",
            "status=137",
            "Killed process # (java)",
            "java invoked oom-killer",
            "exit(137)",
            ".sh: 行 #: # 已杀死",
            "Exit Code: 137",
            "code=killed, status=9",
            ".sh: line #: # Killed",
        ]),
        host_error("java-version").matching(&[
            "UnsupportedClassVersionError",
            "Unrecognized VM option",
            "Unrecognized option: -X",
            "Unrecognized option: --add-",
            "is not supported. Use -classpath instead",
            "Unsupported major.minor version",
            "IllegalAccessException && java.base",
            "NoClassDefFoundError: sun/",
            "NoClassDefFoundError: javax/xml/bind",
            "getSubject is # supported",
            "NoSuchMethodException: java.nio.",
            "Conflicting collector combinations",
            "is experimental and must be enabled via",
            "InaccessibleObjectException",
            "IllegalAccessError && does not export",
            "NoSuchMethodError: * java.nio.",
            "NullPointerException && jdk.internal.platform.cgroup",
        ]),
        host_error("jvm-start")
            .matching(JVM_GIVES_UP)
            .when(|line| !line.is_after_host_error),
    ]
}

/// Creates a line that does not concern the store, with the text and the cure `name`.
pub fn unrelated(name: &'static str) -> KnownLine {
    Harmless.text(name).cure(name).id(OTHER)
}

/// Creates a line that healthy brokers log too, with the text `name` and its cure.
pub fn note(name: &'static str) -> KnownLine {
    unrelated(name).note()
}

/// Returns the reasons why a connection fails. They precede the lines that only say that it did.
pub fn network_causes() -> Vec<KnownLine> {
    vec![
        unrelated("tls").generic().matching(&[
            "SSLHandshakeException",
            "SslAuthenticationException",
            "x509: certificate",
            "certificate verify failed",
            "PKIX path",
            "Local: SSL error",
            "does not look like a TLS handshake",
            "SSL handshake failed",
            "NotSslRecordException",
            "javax.net.ssl.SSLException",
        ]),
        unrelated("host-name").generic().matching(&[
            "UnknownHostException",
            "UnresolvedAddressException",
            "Name or service not known",
            "未知的名称或服务",
            "nodename nor servname",
            "DNS resolution failed",
            "Unable to resolve address",
            "Temporary failure in name resolution",
            ": no such host",
            "getaddrinfo E",
            "Failed to resolve '",
            "Name does not resolve",
            "Local: Host resolution failure",
        ]),
    ]
}

/// Returns the errors of connections. They come last, because they also follow from other errors.
pub fn network_lines() -> Vec<KnownLine> {
    vec![
        unrelated("timeout")
            .generic()
            .codes(&["DEADLINE_EXCEEDED"])
            .matching(&["SocketTimeoutException"]),
        unrelated("closed").generic().matching(&[
            "ECONNRESET",
            "socket hang up",
            "write: broken pipe",
            "Connection reset",
            "Exception: Broken pipe",
            "forcibly closed by the remote host",
            "远程主机强迫关闭",
            "use of closed network connection",
            "connection was aborted by the software",
        ]),
        unrelated("network").generic().matching(&[
            "java.net.ConnectException",
            "NoRouteToHostException",
            "Connection refused",
            "ECONNREFUSED",
            "EHOSTUNREACH",
            "actively refused it",
            "ETIMEDOUT",
            "Network is unreachable",
            "StatusCode.UNAVAILABLE",
            "code = Unavailable",
            "ConnectTimeoutException",
            "Connection timed out",
            "No route to host",
            ": i/o timeout",
            "StatusRuntimeException: UNAVAILABLE",
            "拒绝连接",
        ]),
    ]
}
