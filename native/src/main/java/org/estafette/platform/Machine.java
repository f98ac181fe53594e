package org.estafette.platform;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The name, identity and limits of this machine. */
public final class Machine {
  private static final int MAX_TEXT_BYTES = 256;

  private final Platform.Os os;
  private final SystemCalls system;
  private final Map<String, String> environment;

  Machine(Platform platform, SystemCalls system, Map<String, String> environment) {
    this.os = platform.os();
    this.system = system;
    this.environment = environment;
  }

  /** The operating system and its release. */
  public String system() {
    return System.getProperty("os.name") + " " + System.getProperty("os.version");
  }

  /** The kind of processor as Java names it, such as amd64. */
  public String architecture() {
    return System.getProperty("os.arch");
  }

  /** The cores that this process may use, of whatever speed. */
  public int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  /** Whether the shortest sleep takes about 16 ms, unless the process asks for a finer timer. */
  public boolean hasCoarseTimer() {
    return os == Platform.Os.WINDOWS;
  }

  /** The host name; empty if there is none. */
  public Optional<String> name() {
    Optional<String> known =
        switch (os) {
          case MACOS -> sysctl("kern.hostname");
          case WINDOWS -> Optional.ofNullable(environment.get("COMPUTERNAME"));
          case LINUX, OTHER -> setting("/proc/sys/kernel/hostname");
        };
    // Java looks the name up in the DNS, which takes seconds and fails where it is unknown there.
    return known.or(Machine::resolvedName);
  }

  /** An id that all processes share until the machine restarts: its boot id, or else its name. */
  public String boot() {
    Optional<String> id =
        switch (os) {
          case MACOS -> sysctl("kern.bootsessionuuid"); // A Mac's name changes with its network.
          case WINDOWS -> name();
          case LINUX, OTHER -> setting("/proc/sys/kernel/random/boot_id");
        };
    return id.or(Machine::resolvedName).orElse("localhost");
  }

  /** Identifies this process's network namespace. Without namespaces, all processes are alike. */
  public String network() {
    return instanceOf(Path.of("/proc/self/ns/net"));
  }

  /**
   * Identifies a file, so that it differs from files with the same path in another container or at
   * another time: by device and inode, or on Windows by the time of its creation. An unknown part
   * is a dash.
   */
  public String instanceOf(Path file) {
    return os == Platform.Os.WINDOWS
        ? "-:" + attribute(file, "creationTime")
        : attribute(file, "unix:dev") + ":" + attribute(file, "unix:ino");
  }

  /** The most files that this process may have open; −1 if that is unknown or has no meaning. */
  public long openFiles() {
    return switch (os) {
      case LINUX -> softLimit();
      case WINDOWS -> -1;
      case MACOS, OTHER ->
          ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
              ? unix.getMaxFileDescriptorCount()
              : -1;
    };
  }

  /** The mounted file systems in the format of fstab; empty where the system has no such list. */
  public String mounts() throws IOException {
    Path list = Path.of("/proc/self/mounts");
    return os == Platform.Os.LINUX && Files.isReadable(list)
        ? new String(Files.readAllBytes(list), StandardCharsets.UTF_8)
        : "";
  }

  private static long softLimit() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
        if (line.startsWith("Max open files")) {
          String soft = line.substring(14).strip().split("\\s+", -1)[0];
          return soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft);
        }
      }
    } catch (IOException e) {
      return -1;
    }
    return -1;
  }

  private static String attribute(Path file, String name) {
    try {
      return String.valueOf(Files.getAttribute(file, name));
    } catch (IOException | UnsupportedOperationException e) {
      return "-";
    }
  }

  private static Optional<String> setting(String file) {
    try {
      return Optional.of(KernelSetting.read(Path.of(file)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private Optional<String> sysctl(String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(MAX_TEXT_BYTES + 1);
      MemorySegment length = arena.allocateFrom(JAVA_LONG, MAX_TEXT_BYTES);
      int status =
          system.call(
              "sysctlbyname", arena.allocateFrom(name), text, length, MemorySegment.NULL, 0L);
      return status == 0 ? Optional.of(text.getString(0)) : Optional.empty();
    }
  }

  private static Optional<String> resolvedName() {
    try {
      return Optional.of(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
