package org.estafette.cli.manage;

import java.nio.file.Path;
import org.estafette.cli.client.ManagementClient;
import org.estafette.cli.client.StatusFormatter;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunStatus;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code estafette status}: shows the status of a running cluster. */
@Command(
    name = "status",
    description = "Shows the progress of a running cluster, and warnings.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette status",
      "  estafette status runs/mine",
      "  estafette status --url https://10.0.0.5:8558 --keys keys",
    })
public final class StatusCommand extends ManagementCommand {

  @Parameters(arity = "0..1", paramLabel = "RUN", description = "The same as --run.")
  @Nullable Path folder;

  @Override
  public Integer call() throws Exception {
    if (folder != null && run != null) {
      throw new ConfigException(folder + " and --run " + run + " (expected one run)");
    }
    run = folder != null ? folder : run;
    return super.call();
  }

  @Override
  void run(ManagementClient client) throws InterruptedException {
    print(client, client.get("/estafette/run"), RunStatus.class, StatusFormatter::of);
  }
}
