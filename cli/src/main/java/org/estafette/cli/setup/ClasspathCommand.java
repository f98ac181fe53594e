package org.estafette.cli.setup;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.jar.Attributes;
import java.util.jar.JarInputStream;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the class path for compiling users' own classes. */
@Command(
    name = "classpath",
    description = "Prints the class path, for a compiler, an IDE or a notebook.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  javac --release 25 -cp \"$(estafette classpath)\" -d my Lion.java",
      "  estafette classpath --jar my/estafette.jar    for Maven or Gradle",
    })
public final class ClasspathCommand implements Callable<Integer> {
  private static final String CREATOR = "Created-By";
  private static final String COMMAND = "estafette classpath";

  @Option(
      names = "--jar",
      paramLabel = "FILE",
      description = "Write a small jar that refers to the class path, as a build's one dependency.")
  @Nullable Path jar;

  @Override
  public Integer call() throws IOException {
    String path = System.getProperty("java.class.path");
    if (jar == null) {
      System.out.println(path);
      return ExitStatus.OK.code();
    }

    if (Files.exists(jar) && !wasWrittenHere(jar)) {
      throw new ConfigException(
          "--jar " + jar + " exists, and this command has not written it (expected a new file)");
    }
    Manifest manifest = new Manifest();
    Attributes main = manifest.getMainAttributes();
    main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    main.putValue(CREATOR, COMMAND);
    main.put(
        Attributes.Name.CLASS_PATH,
        Stream.of(path.split(File.pathSeparator))
            .map(entry -> Path.of(entry).toUri().toASCIIString())
            .collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return ExitStatus.OK.code();
  }

  private static boolean wasWrittenHere(Path file) throws IOException {
    try (JarInputStream in = new JarInputStream(Files.newInputStream(file))) {
      return in.getManifest() != null
          && COMMAND.equals(in.getManifest().getMainAttributes().getValue(CREATOR));
    }
  }
}
