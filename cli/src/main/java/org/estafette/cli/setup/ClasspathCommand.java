package org.estafette.cli.setup;

import java.util.concurrent.Callable;
import org.estafette.cli.process.ExitStatus;
import picocli.CommandLine.Command;

/** Prints the class path for compiling users' own classes. */
@Command(
    name = "classpath",
    description = "Prints the class path, for a compiler, an IDE or a notebook.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  javac --release 25 -cp \"$(estafette classpath)\" -d my Lion.java",
    })
public final class ClasspathCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    System.out.println(System.getProperty("java.class.path"));
    return ExitStatus.OK.code();
  }
}
