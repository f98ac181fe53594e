package org.estafette.cli.node;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.estafette.actor.control.NodeNames;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the server or stands by to take it over; started by {@code train --standby}. */
@Command(
    name = "host",
    hidden = true,
    description = "Runs a run's server, or stands by to take it over.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette train --processes --standby    starts these processes for you",
    })
public final class ServerCommand implements Callable<Integer> {
  @Option(names = "--run", required = true)
  Path run = Path.of("");

  @Option(names = "--run-id", required = true)
  long id;

  @Option(names = "--join", required = true)
  String join = "";

  @Option(names = "--driver")
  @Nullable Path driver;

  @Option(names = "--role", required = true)
  String role = "";

  @Option(names = "--parent")
  @Nullable Long parent;

  /** The launcher's device: it may have found the GPU too small. */
  @Option(names = "--device")
  @Nullable String device;

  /** The launcher's engine. */
  @Option(names = "--engine")
  @Nullable String engine;

  /** The arguments that resume the run, which only the launcher knows. */
  @Option(names = "--resume-with")
  @Nullable String resumeWith;

  /** Those of them that a rollback needs too. */
  @Option(names = "--repeated")
  @Nullable String repeated;

  @Option(names = "--plain")
  boolean plain;

  @Option(names = "--json")
  boolean json;

  @Option(names = "--verbose")
  boolean verbose;

  @Override
  public Integer call() throws Exception {
    if (parent != null) {
      NodeCommand.exitWithParent(parent);
    }
    Settings own =
        Settings.NONE
            .withOption("--device", "device", device)
            .withOption("--engine", "engine", engine);
    ServerProcess process =
        new ServerProcess(
            run,
            id,
            join,
            0,
            driver,
            List.of(role, NodeNames.STANDBY_ROLE + role),
            own,
            resumeWith,
            repeated,
            plain,
            json,
            verbose);
    try {
      return process.run(InterruptHandler::onTermination, node -> {});
    } catch (ServerProcess.OutdatedException e) {
      return ExitStatus.RUN.code(); // Its replacement reads the new configuration.
    }
  }
}
