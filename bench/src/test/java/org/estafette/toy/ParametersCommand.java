package org.estafette.toy;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunParts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command. A built-in one also needs its line in {@code Main}. */
@Command(name = "parameters", description = "Prints the length of a run's parameter vector.")
final class ParametersCommand implements Callable<Integer> {
  @Spec private CommandSpec command;

  @Parameters(description = "The run's configuration.")
  private Path file;

  @Override
  public Integer call() throws Exception {
    try (RunParts parts =
        RunBuilder.open(ConfigReader.read(file, Map.of()), ReadProgress.NONE, notice -> {})) {
      command.commandLine().getOut().println(parts.model().layout().length());
    }
    return 0;
  }
}
