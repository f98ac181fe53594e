package org.estafette.cli.node;

import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a node names its region. */
final class RegionOptions {
  @Option(
      names = "--region",
      paramLabel = "NAME",
      description = "In a run with --regions: the region of this node's workers.")
  @Nullable String member;

  @Option(
      names = "--region-server",
      paramLabel = "NAME",
      description =
          "As --region, and this node is the region's server, or stands by if there is one.")
  @Nullable String server;

  boolean given() {
    return member != null || server != null;
  }

  Settings settings() {
    if (member != null && server != null && !member.equals(server)) {
      throw new ConfigException(
          "--region "
              + member
              + " with --region-server "
              + server
              + " (expected only one of them: a node is in one region)");
    }
    String name = server != null ? server : member;
    String option = server != null ? "--region-server" : "--region";
    return name == null
        ? Settings.NONE
        : Settings.NONE
            .withOption(option, "regions.join", name)
            .withOption(option, "regions.serve", server != null);
  }
}
