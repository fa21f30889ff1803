//! The errors of the scripts, the container and the JVM that start a broker.

use super::catalog::Impact::{Degrades, Exit, Fails, Harms, Symptom};
use super::catalog::{KnownLine, UNKNOWN};
use super::host::{JVM_GIVES_UP, host_error, note};

/// The id of the lines about a settings file that cannot be opened.
pub const SETTINGS_MISSING: &str = "settings-missing";

/// Creates the line with which a node that had data finds its store empty. The broker then starts
/// as a new one, without a warning.
pub fn empty_restart() -> KnownLine {
    let line = Harms.text("restarted-empty").cure("restarted-empty");
    line.when(|line| line.had_data)
}

/// Returns the errors that precede those of the host, because they contain the same words but have
/// another cure.
pub fn specific_errors() -> Vec<KnownLine> {
    vec![
        host_error("jmx-port").matching(&[
            "Caused by: java.net.BindException && ExportException",
            "java.net.BindException && Exception thrown by the agent",
            "Port already in use: && ExportException",
            "BindException && prometheus.jmx",
        ]),
        host_error("java-agent").matching(&[
            "Error opening zip file or JAR manifest missing",
            "processing of -javaagent failed",
            "agent library failed to init",
            "Exception && InstrumentationImpl.loadClassAnd",
            "Invalid com.sun.management.jmxremote",
            "Password file read access must be restricted",
        ]),
        host_error("heap-size").matching(&[
            "Invalid # heap size",
            "Initial heap size set to a larger value",
            "Too small # heap",
            "Incompatible minimum and maximum heap sizes",
            "The specified size exceeds the maximum representable size",
        ]),
        host_error("no-java").matching(&[
            "Please set the JAVA_HOME variable",
            "java: not found",
            "java: command not found",
            "bin/java: No such file",
            "JAVA_HOME is not",
            "Unable to locate a Java Runtime",
            "bin/java: 没有那个文件",
            "missing server' JVM",
        ]),
        host_error("architecture").matching(&[
            "exec format error",
            "qemu: uncaught target signal",
            "cannot execute binary file",
        ]),
        host_error("script").matching(&[
            "/r': command not found",
            "bad interpreter",
            ".sh: line #: /*: No such file or directory",
            ".sh: No such file or directory",
            ".sh: line #: #: command not found",
            ".sh: line #: #: unbound variable",
            "executable file not found in",
            "exit status 127",
            "exited with code 127",
            "status=203/EXEC",
            "was unexpected at this time",
            "此时不应有",
            "unary operator expected",
            "integer expression expected",
            ".sh: Permission denied",
            "[[: not found",
            ".sh: #: Syntax error",
            "syntax error near unexpected token",
            "is not recognized as an internal or external command",
            "不是内部或外部命令",
        ]),
        host_error("volume").matching(&[
            "FailedMount",
            "FailedAttachVolume",
            "unbound # PersistentVolumeClaims",
            "volume node affinity conflict",
            "Are you trying to mount a directory onto a file",
        ]),
        host_error("placement").matching(&[
            "FailedScheduling",
            "0/1 Pending",
            "0/2 Pending",
            "0/1 Evicted",
            "The node had condition:",
            "The node was low on resource",
        ]),
        host_error("image").matching(&[
            "ImagePullBackOff",
            "ErrImagePull",
            "no matching manifest for",
        ]),
        host_error("invalid-path").matching(&[
            "volume label syntax is incorrect",
            "卷标语法不正确",
            "java.nio.file.InvalidPathException",
        ]),
        host_error("long-command").matching(&["The input line is too long", "输入行太长"]),
        host_error("classes")
            .matching(&["Could not find or load main class", "找不到或无法加载主类"]),
        host_error("jvm-log").matching(&["Error opening log file", "Invalid -Xlog option"]),
        host_error(SETTINGS_MISSING).matching(&[
            "NoSuchFileException && Utils.loadProps(",
            "NoSuchFileException: *server.properties",
            "server.properties (No such file",
            "(No such file && Utils.loadProps(",
            ".conf (No such file && broker",
            ".conf (系统找不到 && broker",
            ".conf (没有那个文件 && broker",
            "NoSuchFileException: && SystemConfigFileHelper",
            ".properties (No such file && BrokerStartup",
            ".properties (系统找不到 && BrokerStartup",
            "Could not open URL && logback",
            "Could not open [*logback_",
            "Could not read configuration file * log4j",
        ]),
    ]
}

/// Returns the lines about missing classes, and those that give no cause. They follow a broker's
/// own lines, which know the classes that a setting names.
pub fn general_lines() -> Vec<KnownLine> {
    let classes = Fails.text("classes").cure("classes").generic();
    vec![
        Symptom
            .text("earlier-failure")
            .id(UNKNOWN)
            .cure("earlier")
            .generic()
            .matching(JVM_GIVES_UP),
        Fails
            .text("own-name")
            .cure("own-name")
            .generic()
            .matching(&[
                "Local host name unknown",
                "UnknownHostException && InetAddress.getLocalHost(",
            ]),
        Fails
            .text("native-library")
            .cure("native-library")
            .generic()
            .matching(&[
                "UnsatisfiedLinkError",
                "FAILED_TO_LOAD_NATIVE_LIBRARY",
                "Could not initialize class org.xerial.snappy",
                "Could not initialize class com.github.luben.zstd",
                "Could not initialize class org.rocksdb",
                "Could not initialize class com.sun.jna",
                "librocksdbjni* was not found",
            ]),
        Symptom
            .text("class-init")
            .id(UNKNOWN)
            .cure("class-init")
            .generic()
            .matching(&["NoClassDefFoundError: Could not initialize class"]),
        classes.matching(&[
            "java.lang.NoClassDefFoundError",
            "java.lang.ClassNotFoundException",
            "java.lang.NoSuchMethodError",
            "java.lang.NoSuchFieldError",
            "java.lang.AbstractMethodError",
            "java.lang.IncompatibleClassChangeError",
            "java.lang.VerifyError",
            "Algorithm Hmac# not available",
            "ClassCastException: # org.slf4j.",
            "Classpath is empty. Please build the project first",
        ]),
        Degrades
            .text("jvm-log")
            .cure("jvm-log")
            .generic()
            .matching(&["VM warning: Cannot open file * due to"]),
        note("jvm-notice")
            .generic()
            .when(|line| !line.has_exception)
            .matching(&[
                "WARNING: An illegal reflective access operation has occurred",
                "WARNING: Illegal reflective access by",
                "WARNING: Please consider reporting this to the maintainers of",
                "WARNING: Use --illegal-access=warn",
                "VM warning: * deprecated",
                "VM warning: ignoring option",
                "VM warning: MaxNewSize",
                "SLF4J: Class path contains multiple",
                "SLF4J: Found binding in",
                "SLF4J: See http",
                "SLF4J: Actual binding",
                "SLF4J: Failed to load class",
                "SLF4J: Defaulting to no-operation",
                "-Xloggc is deprecated",
                "WARN No appenders could be found for logger",
                "WARN Please initialize the # system properly",
                "WARNING: All illegal access operations will be denied",
            ]),
        Symptom
            .text("probe")
            .id(UNKNOWN)
            .cure("probe")
            .when(|line| !line.has_exception)
            .generic()
            .matching(&[
                "Liveness probe failed",
                "Startup probe failed",
                "Readiness probe failed",
                "failed liveness probe",
            ]),
        Symptom
            .text("exited")
            .id(UNKNOWN)
            .cure("exited")
            .when(|line| !line.has_exception)
            .generic()
            .matching(&[
                "CrashLoopBackOff",
                "Active: inactive (dead)",
                "Active: failed",
                "Start request repeated too quickly",
                "Init:Error",
                "0/1 Error",
                "1/2 Error",
                "Container # is unhealthy",
                "(unhealthy)",
                "exited with code 255",
                "Exited (1)",
                "Restarting (1)",
                "Restarting (255)",
                "code=exited, status=1/",
                "entered failed state",
                "control process exited with error",
                "Reason: Error Exit Code:",
                "Exited (255)",
                "entered FATAL state",
                "Failed with result 'exit-code'",
                "Result: exit-code",
                "dependency failed to start: container",
                "Container \"#\" is unhealthy",
                "Back-off restarting failed container",
            ]),
        Exit.text("op.start")
            .generic()
            .matching(&["java.lang.ExceptionInInitializerError"]),
    ]
}
