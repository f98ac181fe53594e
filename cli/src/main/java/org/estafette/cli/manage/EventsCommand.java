package org.estafette.cli.manage;

import org.estafette.cli.client.EventFormatter;
import org.estafette.cli.client.ManagementClient;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the events of a running cluster as they happen. */
@Command(
    name = "events",
    description = "Follows a running cluster: pushes, workers that join and leave, commands.",
    mixinStandardHelpOptions = true,
    footer = {"", "Examples:", "  estafette events", "  estafette events --after 0 --json"})
public final class EventsCommand extends ManagementCommand {

  @Option(
      names = "--after",
      paramLabel = "ID",
      description = "Start after this event; 0 for all that are kept. Default: new ones only.")
  @Nullable Long after;

  @Override
  public Integer call() throws Exception {
    if (after != null && after < 0) {
      throw new ConfigException(
          "--after " + after + " (expected the id of an event, or 0 for all that are kept)");
    }
    return super.call();
  }

  @Override
  void run(ManagementClient client) throws InterruptedException {
    client.follow(
        "/estafette/events" + (after == null ? "" : "?after=" + after),
        new EventFormatter(json, System.out::println));
  }
}
