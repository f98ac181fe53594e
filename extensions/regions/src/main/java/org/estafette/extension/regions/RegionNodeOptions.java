package org.estafette.extension.regions;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.cli.options.OptionProvider;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a node names its region. */
@AutoService(OptionProvider.OfNode.class)
public final class RegionNodeOptions implements OptionProvider.OfNode {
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

  private boolean given() {
    return member != null || server != null;
  }

  @Override
  public void checkWithoutWorkers(String option) {
    if (given()) {
      throw new ConfigException(
          option
              + " with a region (expected none: such a node has no workers); a second node with"
              + " --region-server stands by for a region's server");
    }
  }

  @Override
  public Optional<String> notWhenPaired() {
    return given() ? Optional.of("a region") : Optional.empty();
  }

  @Override
  public Map<String, String> keys() {
    return Map.of("--region", "regions.join");
  }

  @Override
  public List<String> examples(String command) {
    return List.of("  estafette node --join est1... --region-server us");
  }

  @Override
  public Settings settings() {
    if (member != null && server != null && !member.equals(server)) {
      throw ConfigException.formatted(
          "--region %s with --region-server %s (expected only one of them: a node is in one"
              + " region)",
          member, server);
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
