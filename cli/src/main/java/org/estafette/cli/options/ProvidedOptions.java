package org.estafette.cli.options;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.estafette.training.config.setting.Settings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A mixin that gives its command the options of all providers of one kind. */
@Command
public final class ProvidedOptions<T extends OptionProvider> {
  private final List<T> providers;

  public ProvidedOptions(Class<T> kind) {
    providers =
        ServiceLoader.load(kind).stream()
            .sorted(Comparator.comparing(provider -> provider.type().getName()))
            .map(ServiceLoader.Provider::get)
            .toList();
  }

  /** The providers of all kinds whose options a command has. */
  public static List<OptionProvider> of(CommandSpec command) {
    List<OptionProvider> all = new ArrayList<>();
    for (CommandSpec mixin : command.mixins().values()) {
      if (mixin.userObject() instanceof OptionProvider provider) {
        all.add(provider);
      }
      all.addAll(of(mixin));
    }
    return all;
  }

  @Spec(Spec.Target.MIXEE)
  void addTo(CommandSpec command) {
    for (T provider : providers) {
      command.addMixin(provider.getClass().getName(), CommandSpec.forAnnotatedObject(provider));
    }
  }

  public List<T> all() {
    return providers;
  }

  /** The settings that the given options stand for. */
  public Settings settings() {
    return settings(OptionProvider::settings);
  }

  /** The answers of all providers to a question, as one. */
  public Settings settings(Function<T, Settings> question) {
    return providers.stream().map(question).reduce(Settings.NONE, Settings::over);
  }
}
