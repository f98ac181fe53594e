package org.estafette.platform;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * An operating system on a kind of processor. Whatever differs between them is asked of this class,
 * so that tests on one platform can check the logic of the others.
 */
public record Platform(Os os, Cpu cpu) {
  /** An operating system. */
  public enum Os {
    LINUX,
    MACOS,
    WINDOWS,
    OTHER
  }

  /** A kind of processor. */
  public enum Cpu {
    X86_64,
    ARM64,
    OTHER
  }

  public static final Platform LINUX_X86_64 = new Platform(Os.LINUX, Cpu.X86_64);
  public static final Platform LINUX_ARM64 = new Platform(Os.LINUX, Cpu.ARM64);
  public static final Platform MACOS_ARM64 = new Platform(Os.MACOS, Cpu.ARM64);
  public static final Platform WINDOWS_X86_64 = new Platform(Os.WINDOWS, Cpu.X86_64);

  /** The platforms that have a release, with native libraries. */
  public static final List<Platform> RELEASED =
      List.of(LINUX_X86_64, LINUX_ARM64, MACOS_ARM64, WINDOWS_X86_64);

  private static final Platform CURRENT =
      of(System.getProperty("os.name", ""), System.getProperty("os.arch", ""));

  /** The platform of this process. */
  public static Platform current() {
    return CURRENT;
  }

  /** The platform with these values of Java's properties {@code os.name} and {@code os.arch}. */
  public static Platform of(String name, String architecture) {
    String lower = name.toLowerCase(Locale.ROOT);
    Os os = Os.OTHER;
    if (lower.startsWith("linux")) {
      os = Os.LINUX;
    } else if (lower.startsWith("mac")) {
      os = Os.MACOS;
    } else if (lower.startsWith("windows")) {
      os = Os.WINDOWS;
    }
    Cpu cpu =
        switch (architecture) {
          case "amd64", "x86_64" -> Cpu.X86_64;
          case "aarch64", "arm64" -> Cpu.ARM64;
          default -> Cpu.OTHER;
        };
    return new Platform(os, cpu);
  }

  /** The name, identity and limits of the machine. */
  public Machine machine() {
    return new Machine(this, SystemLibrary.OWN, System.getenv());
  }

  /** How much main memory there is, and who holds it. */
  public MainMemory memory() {
    return switch (os) {
      case MACOS -> new MacMemory(SystemLibrary.OWN);
      case WINDOWS -> new WindowsMemory(SystemLibrary.OWN);
      case LINUX, OTHER -> new LinuxMemory(Path.of("/"));
    };
  }

  /** Maps and releases pages. */
  public VirtualMemory virtualMemory() {
    return new VirtualMemory(this);
  }

  /** Interfaces, routes and the limits of sockets. */
  public Network network() {
    return new Network(
        this,
        Path.of("/"),
        command -> PlatformProcesses.outputOf(new ProcessBuilder(command), Duration.ofSeconds(2)));
  }

  /** The terminal of this process. */
  public Terminal terminal() {
    return new Terminal(this, SystemLibrary.OWN);
  }

  /** Keeps profilers from interrupting a thread. */
  public ProfilerSignals profilerSignals() {
    return os == Os.LINUX ? ProfilerSignals.LINUX : ProfilerSignals.NONE;
  }

  /** Where processes share memory. */
  public SharedMemory sharedMemory() {
    return new SharedMemory(
        this, FileSystems.getDefault(), System.getProperty("java.io.tmpdir", "/tmp"));
  }

  /** The requests to stop that reach this process. */
  public Signals signals() {
    return Signals.OWN;
  }

  /** Starts, signals and ends other processes. */
  public PlatformProcesses processes() {
    return new PlatformProcesses(this);
  }

  /** Keeps this machine awake until the result is closed. */
  public SleepInhibitor keepAwake() {
    return new SleepInhibitor(this, SystemLibrary.OWN, System.getenv(), Path.of("/"));
  }

  /** What differs for a user's training script. */
  public Scripts scripts() {
    return new Scripts(this);
  }

  /** Its name in archives and messages, such as {@code linux-x86_64} or {@code macos-arm64}. */
  public String id() {
    return (os + "-" + cpu).toLowerCase(Locale.ROOT);
  }

  /** Replacing, deleting, syncing, linking and locking files. */
  public PlatformFiles files() {
    return new PlatformFiles(this);
  }

  /** Names of files that travel between platforms. */
  public FileNames fileNames() {
    return new FileNames(this);
  }

  /** Files that only their owner may use, and who owns a file. */
  public OwnerOnly ownerOnly() {
    return new OwnerOnly(this);
  }

  /** The names of its native libraries. */
  public Libraries libraries() {
    return new Libraries(this);
  }

  /** Finds and asks other programs, in an environment. */
  public Tools tools(Map<String, String> environment) {
    return new Tools(this, environment);
  }

  /** Finds the GPUs that an environment does not hide. */
  public GpuFinder gpus(Map<String, String> environment) {
    return new GpuFinder(this, tools(environment), Path.of("/"), GpuFinder.TIMEOUT);
  }

  /** The sentence with which a feature is refused on this platform. */
  public String unsupported(String feature, String reason) {
    return feature + " cannot work on " + id() + ": " + reason;
  }
}
