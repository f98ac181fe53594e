package org.estafette.cli.process;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.Uncheck;
import org.estafette.platform.Platform;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ClusterSection.Survivors;
import org.jspecify.annotations.Nullable;

/** Child processes, which use the same java, JVM options and class path as this process. */
public final class ChildJvm {
  /** The main class of a command. It knows all commands, so they know only its name. */
  public static final String MAIN = "org.estafette.cli.Main";

  /** The main class of a sweep's trial, which goes on to {@link #MAIN}. */
  public static final String TRIAL_MAIN = "org.estafette.cli.TrialMain";

  /** The JDK that Estafette is built and tested with. */
  public static final int TESTED_JDK = 25;

  /** Tells a child process not to check a later JDK again, even if there is no cache. */
  public static final String JDK_ADMITTED = "estafette.jdk.admitted";

  /** Names the file of flags with which the launcher has started this JVM. */
  public static final String OPTIONS = "estafette.options";

  /**
   * As in dev/launcher.options. Programs that use conf/jvm.options keep their own collector and
   * heap.
   */
  static final List<String> LAUNCHER_FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-Xmn24m",
          "-XX:InitialRAMPercentage=0",
          "-XX:MetaspaceSize=256m",
          "-XX:Tier4InvocationThreshold=100000",
          "-XX:Tier4MinInvocationThreshold=12000",
          "-XX:Tier4CompileThreshold=300000",
          "-XX:Tier4BackEdgeThreshold=800000");

  private static @Nullable Path unpacked;

  private ChildJvm() {}

  /** The command up to Estafette's own arguments, with a log file and further JVM flags. */
  public static List<String> command(Path log, List<String> flags) {
    return command(log, flags, MAIN);
  }

  /** For a child that does the whole command's work, and so gets all of the user's JVM options. */
  public static List<String> command(Path log, String main) {
    return command(log, userOptions().filter(f -> !f.startsWith("-X")).toList(), main);
  }

  public static List<String> command(Path log, List<String> flags, String main) {
    List<String> command = new ArrayList<>();
    command.add(Platform.current().processes().java());
    command.add("@" + options());
    command.addAll(LAUNCHER_FLAGS);
    command.add("-Destafette.home=" + System.getProperty("estafette.home", "."));
    command.add("-D" + OPTIONS + "=" + options());
    command.add("-Destafette.log=" + log);
    if (Runtime.version().feature() > TESTED_JDK) {
      command.add("-D" + JDK_ADMITTED + "=true");
    }
    command.addAll(inherited(ManagementFactory.getRuntimeMXBean().getInputArguments()));
    command.addAll(userFlags());
    command.addAll(flags);
    command.addAll(classPath());
    command.add(main);
    return command;
  }

  private static List<String> classPath() {
    return Uncheck.get(
        () -> Platform.current().processes().classPath(System.getProperty("java.class.path")),
        () -> "cannot write the class path for a child process");
  }

  /**
   * Of this JVM's flags, those for the class archive and TMPDIR from dev/launch.sh, and the
   * encodings from dev/windows.options, because a child's output is read as UTF-8.
   */
  static List<String> inherited(List<String> own) {
    return own.stream()
        .filter(f ->
            f.startsWith("-XX:SharedArchiveFile=")
                || f.equals("-XX:+VerifySharedSpaces")
                || f.equals("-Xms48m")
                || f.startsWith("-Xlog:cds")
                || f.startsWith("-Djava.io.tmpdir=")
                || f.startsWith("-Destafette.command=")
                || f.matches("-Dstd(out|err)\\.encoding=UTF-8"))
        .toList();
  }

  private static Path options() {
    String given = System.getProperty(OPTIONS);
    String home = System.getProperty("estafette.home");
    if (given != null) {
      return Path.of(given);
    }
    return home != null
        ? Path.of(home, "conf", "jvm.options")
        : Uncheck.get(ChildJvm::optionsOfLibrary);
  }

  /**
   * A program that uses the library has no launcher, and so only the flags in the library's jar.
   */
  private static synchronized Path optionsOfLibrary() throws IOException {
    if (unpacked == null) {
      byte[] flags =
          IOUtils.resourceToByteArray("org/estafette/jvm.options", ChildJvm.class.getClassLoader());
      unpacked = Files.write(Files.createTempFile("estafette-", ".options"), flags);
      unpacked.toFile().deleteOnExit();
    }
    return unpacked;
  }

  /**
   * The -X options that were given to this JVM: a smaller heap, for example, is meant for all
   * processes.
   */
  private static List<String> userFlags() {
    return userOptions().filter(f -> f.startsWith("-X")).toList();
  }

  private static Stream<String> userOptions() {
    String given = System.getenv("ESTAFETTE_OPTS");
    return given == null || given.isBlank() ? Stream.of() : Stream.of(given.strip().split("\\s+"));
  }

  /**
   * Options that all nodes of a cluster must share before a joining node gets the configuration.
   */
  public static List<String> clusterOptions(RunConfig config) {
    List<String> options = new ArrayList<>();
    if (!config.network().security().keys().isEmpty()) {
      options.add("--keys");
      options.add(Path.of(config.network().security().keys()).toAbsolutePath().toString());
    }
    if (config.network().security().open()) {
      options.add("--open");
    }
    if (config.network().cluster().quickDetection()) {
      options.add("--set");
      options.add("cluster.failure-detection=quick");
    }
    if (config.network().cluster().survivors() != Survivors.SERVER) {
      options.add("--set");
      options.add("cluster.survivors=" + config.network().cluster().survivors().text());
    }
    return options;
  }
}
