package org.estafette.cli;

import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.StatusFormatter;
import org.estafette.training.monitor.RunStatus;
import picocli.CommandLine.Command;

/** {@code estafette status}: shows the status of a running cluster. */
@Command(
    name = "status",
    description = "Shows the progress of a running cluster, and warnings.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette status",
      "  estafette status --url https://10.0.0.5:8558 --keys keys",
    })
final class StatusCommand extends ManagementCommand {

  @Override
  void run(ManagementClient client) throws InterruptedException {
    print(client, client.get("/estafette/run"), RunStatus.class, StatusFormatter::of);
  }
}
