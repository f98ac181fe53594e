package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.estafette.cli.options.OptionProvider;
import picocli.CommandLine.Option;

/** The option that makes a node a module server. */
@AutoService(OptionProvider.OfNode.class)
public final class ModuleServerOption implements OptionProvider.OfNode {

  static final String NAME = "--modules";

  private static final Duty DUTY =
      new Duty(
          NAME,
          "a module server only holds modules",
          "interrupted: leaving when the modules are saved, or after cluster.leave-within");

  @Option(
      names = NAME,
      description =
          "Run no workers; hold some modules of a run with --paths and paths.servers. This needs"
              + " no data and no weights.")
  boolean modules;

  @Override
  public Optional<Duty> duty() {
    return modules ? Optional.of(DUTY) : Optional.empty();
  }
}
