package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import org.estafette.cli.options.OptionProvider;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Command;

/** Keeps a node with a program from becoming a stage. */
@AutoService(OptionProvider.OfNode.class)
@Command
public final class StageNodeDefaults implements OptionProvider.OfNode {
  @Override
  public Settings withProgram() {
    return Settings.NONE.withDerived("stages.count", 1, "a program holds its whole model");
  }
}
