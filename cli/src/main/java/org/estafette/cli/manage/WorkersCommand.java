package org.estafette.cli.manage;

import java.util.List;
import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.WorkersFormatter;
import org.estafette.training.monitor.WorkerStatus;
import picocli.CommandLine.Command;

/** {@code estafette workers}: shows statistics for each worker. */
@Command(
    name = "workers",
    description =
        "Shows statistics of each worker of a running cluster: speed, pushes, staleness,"
            + " contribution, restarts, machine and link.",
    mixinStandardHelpOptions = true,
    footer = {"", "Examples:", "  estafette workers", "  estafette workers --json"})
public final class WorkersCommand extends ManagementCommand {

  @Override
  void run(ManagementClient client) throws InterruptedException {
    print(
        client,
        client.get("/estafette/workers"),
        WorkerStatus[].class,
        workers -> WorkersFormatter.of(List.of(workers)));
  }
}
