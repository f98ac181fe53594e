package org.estafette.cli.manage;

import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.cli.client.ManagementClient;
import org.estafette.training.config.setting.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Commands to a running cluster. They require {@code management.writes}. */
public final class ControlCommands {
  private ControlCommands() {}

  @Command(
      name = "pause",
      description = "Pauses a running cluster: workers keep their state and take no steps.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette pause"})
  public static final class Pause extends ManagementCommand {
    @Override
    void run(ManagementClient client) throws InterruptedException {
      post(client, "run/pause", "");
    }
  }

  @Command(
      name = "resume",
      description = "Resumes a paused cluster. For a run that has ended, see `train --resume`.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette resume"})
  public static final class Resume extends ManagementCommand {
    @Override
    void run(ManagementClient client) throws InterruptedException {
      post(client, "run/resume", "");
    }
  }

  @Command(
      name = "stop",
      description = "Checkpoints and ends a running cluster, like Ctrl+C in its terminal.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette stop"})
  public static final class Stop extends ManagementCommand {
    @Override
    void run(ManagementClient client) throws InterruptedException {
      post(client, "run/stop", "");
    }
  }

  @Command(
      name = "now",
      description = "Asks a running cluster to write a checkpoint, and waits until it is on disk.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette checkpoint now"})
  public static final class CheckpointNow extends ManagementCommand {
    @Override
    void run(ManagementClient client) throws InterruptedException {
      post(client, "run/checkpoint", "");
    }
  }

  @Command(
      name = "change",
      description = "Changes configuration keys of a running cluster, atomically.",
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette change checkpoint.every=30s"})
  public static final class Change extends ManagementCommand {
    @Parameters(
        arity = "1..*",
        paramLabel = "key=value",
        description = "Keys relative to estafette, with values in HOCON.")
    List<String> pairs = List.of();

    @Override
    void run(ManagementClient client) throws InterruptedException {
      post(client, "run/config", toJson("change", pairs));
    }
  }

  @Command(
      name = "release",
      description = {
        "Ends a worker's quarantine: its next round counts again.",
        "Requires management.writes. See docs/assumptions.md for the rules."
      },
      mixinStandardHelpOptions = true,
      footer = {"", "Example:", "  estafette release worker-3"})
  public static final class Release extends ManagementCommand {
    @Parameters(paramLabel = "WORKER", description = "Its slot, as `estafette workers` shows it.")
    String worker = "";

    @Override
    void run(ManagementClient client) throws InterruptedException {
      if (PeerId.named(worker).isEmpty()) {
        throw new ConfigException(
            "release "
                + worker
                + " (expected a worker, such as worker-3; `estafette workers` shows them)");
      }
      post(client, "workers/" + worker + "/release", "");
    }
  }
}
