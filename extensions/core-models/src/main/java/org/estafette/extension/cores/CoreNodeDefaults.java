package org.estafette.extension.cores;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.cli.options.OptionProvider;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Command;

/** Keeps the run's list of weak workers from applying to the workers of other nodes. */
@AutoService(OptionProvider.OfNode.class)
@Command
public final class CoreNodeDefaults implements OptionProvider.OfNode {
  @Override
  public Settings whenForeign() {
    return Settings.NONE.withDerived(
        "core.weak-workers", List.of(), "the run's weak workers are the coordinator's own");
  }
}
