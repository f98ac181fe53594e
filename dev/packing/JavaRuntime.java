import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Links a Java runtime from the JDK that runs this program. */
final class JavaRuntime {
  private static final Path HOME = Path.of(System.getProperty("java.home"));

  /** The default training text. */
  private static final String SOURCES = "lib/src.zip";

  /** Beyond what jdeps finds in our jars. TLS is in java.base. */
  private static final List<String> MODULES =
      List.of(
          // The kernels.
          "jdk.incubator.vector",
          // estafette compile.
          "jdk.compiler",
          "jdk.zipfs",
          // Text in older encodings.
          "jdk.charsets",
          // Akka, Agrona, Jackson, Logback and Bouncy Castle.
          "java.logging",
          "java.naming",
          "java.sql",
          "java.xml",
          "jdk.jfr",
          "jdk.naming.dns",
          "jdk.net",
          "jdk.unsupported",
          // To look into a run that hangs.
          "jdk.jcmd");

  /** Windows' own store of certificates. */
  private static final String WINDOWS_TRUST = "jdk.crypto.mscapi";

  private JavaRuntime() {}

  static void requireSources() {
    if (!Files.isRegularFile(HOME.resolve(SOURCES))) {
      throw new ReleaseException(
          HOME.resolve(SOURCES)
              + " is missing, and a runtime needs it as the default training text. Name a JDK that"
              + " has it with ESTAFETTE_JAVA_HOME, or pass --without-java");
    }
  }

  static void link(List<Path> ownJars, Path to) throws IOException, InterruptedException {
    Set<String> modules = new TreeSet<>(MODULES);
    ModuleFinder.ofSystem().find(WINDOWS_TRUST).ifPresent(_ -> modules.add(WINDOWS_TRUST));
    List<String> jdeps = new ArrayList<>(List.of("--print-module-deps", "--ignore-missing-deps"));
    ownJars.forEach(jar -> jdeps.add(jar.toString()));
    modules.addAll(List.of(tool(HOME, "jdeps", jdeps).lines().toList().getLast().split(",")));
    // Not compressed, which would slow down every start; the archive is.
    tool(
        HOME,
        "jlink",
        List.of(
            "--add-modules",
            String.join(",", modules),
            "--no-header-files",
            "--no-man-pages",
            "--output",
            to.toString()));
    // Only javac's option --release reads it, to compile for another version of Java.
    Files.deleteIfExists(to.resolve("lib/ct.sym"));
    for (String name : Authorities.keepPublic(to.resolve("lib/security/cacerts"))) {
      System.out.println("the runtime leaves out the authority " + name + ", which may be private");
    }
    // The JDK's own class archive, for starts without ours. jlink would write four of them.
    tool(to, "java", List.of("-Xshare:dump"));
    Files.copy(HOME.resolve(SOURCES), to.resolve(SOURCES));
    // The GPL asks where the sources are, and jlink's own file leaves out the vendor and the
    // commit.
    Files.copy(HOME.resolve("release"), to.resolve("legal/jdk-release"));
  }

  private static String tool(Path home, String name, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(home.resolve("bin").resolve(name).toString()));
    command.addAll(arguments);
    return Programs.run(home, command);
  }
}
