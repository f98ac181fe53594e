package org.estafette.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import org.estafette.cli.client.ManagementClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Injects a fault into a running cluster, or lists the injected faults. */
@Command(
    name = "fault",
    description = {
      "Injects a fault into a running cluster; without arguments, lists the faults so far.",
      "Requires management.writes and faults.enabled. docs/testing.md lists the kinds."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette fault                                   past and active faults",
      "  estafette fault kind=kill who=worker-0 downtime=2",
      "  estafette fault kind=isolate who=n1 seconds=30    a node, by its --key",
      "  estafette fault kind=lose probability=0.1 seconds=10",
      "  estafette fault plan=lossy                        one of conf/faults",
    })
public final class FaultCommand extends ManagementCommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "key=value",
      description = "kind=KIND with the keys of that kind, or plan=NAME.")
  List<String> pairs = List.of();

  @Override
  void run(ManagementClient client) throws InterruptedException {
    if (pairs.isEmpty()) {
      list(client);
    } else {
      post(client, "faults", toJson("fault", pairs));
    }
  }

  private void list(ManagementClient client) throws InterruptedException {
    String answer = client.get("/estafette/faults");
    if (json) {
      System.out.println(answer);
      return;
    }
    JsonNode faults = client.read(answer, JsonNode.class);
    if (faults.isEmpty()) {
      System.out.println("  no faults were injected");
    }
    for (JsonNode f : faults) {
      System.out.printf(
          Locale.ROOT,
          "  %8.1f s  fault %d %s: %s%s%n",
          f.path("began").asDouble(),
          f.path("id").asLong(),
          f.path("phase").asText(),
          f.path("text").asText(),
          f.path("text").equals(f.path("detail")) ? "" : "; " + f.path("detail").asText());
    }
  }
}
