package org.estafette.training.config;

import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.estafette.training.config.rule.Known;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.rule.Situation;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;

/**
 * All that decides a run's settings: what the user gave, and what is known so far. Whoever learns
 * more makes a new request and {@linkplain #resolve resolves} it, which reads no file.
 *
 * @param given by the command line or the program
 * @param file the user's configuration file; null if there is none
 * @param begun the settings of the run that is resumed or joined; null for a new run
 * @param found in the model's files and in the data; overrides all else
 */
public record Request(
    Settings given,
    @Nullable Settings file,
    @Nullable Settings begun,
    Set<Preset> presets,
    Known known,
    Settings found) {

  /** A new run without a file. */
  public static Request of(Settings given) {
    return new Request(given, null, null, Set.of(), Known.NOTHING, Settings.NONE);
  }

  /** A new run with a file, which is HOCON with an {@code estafette} section, or null. */
  public static Request of(@Nullable Path file, Settings given) {
    return file == null ? of(given) : of(given).withFile(ConfigReader.file(file));
  }

  public Request withFile(Settings other) {
    return new Request(given, other, begun, presets, known, found);
  }

  /** The same settings over those of a run's config.conf. */
  public Request resuming(Path recorded) {
    return withBegun(ConfigReader.begun(recorded));
  }

  /** Without these settings of the begun run. */
  public Request forgetting(Collection<String> keys) {
    return withBegun(Objects.requireNonNull(begun).filter(s -> !keys.contains(s.key())));
  }

  /** The command line over the file, checked and with its references resolved. */
  public Settings ofUser() {
    return Resolver.checked(givenOverFile());
  }

  /** What is given in place of one of the file's keys replaces its alternative too. */
  Settings givenOverFile() {
    if (file == null) {
      return given;
    }
    Settings rest =
        given.has("recipe") || given.has("tuning")
            ? file.without("recipe").without("tuning")
            : file;
    if (given.has("tokens") && rest.isSet("epochs")) {
      rest = rest.without("epochs");
    }
    if (given.in("epochs").anyMatch(s -> !s.value().render().matches("\"?(off|false)\"?"))
        && rest.isSet("tokens")) {
      rest = rest.without("tokens");
    }
    return given.over(rest);
  }

  public Request withBegun(Settings run) {
    return new Request(given, file, run, presets, known, found);
  }

  public Request withGiven(Settings other) {
    return new Request(other, file, begun, presets, known, found);
  }

  /** Adds to what was {@link #found}. */
  public Request withFound(Settings more) {
    return new Request(given, file, begun, presets, known, more.over(found));
  }

  public Request with(Preset preset) {
    Set<Preset> all = EnumSet.of(preset);
    all.addAll(presets);
    return new Request(given, file, begun, Set.copyOf(all), known, found);
  }

  public Request knowing(Known.Model model) {
    return withKnown(new Known(model, known.data(), known.machine()));
  }

  public Request knowing(Known.Data data) {
    return withKnown(new Known(known.model(), data, known.machine()));
  }

  public Request knowing(Known.Machine machine) {
    return withKnown(new Known(known.model(), known.data(), machine));
  }

  private Request withKnown(Known other) {
    return new Request(given, file, begun, presets, other, found);
  }

  Situation situation() {
    return new Situation(begun, presets, known);
  }

  public boolean isNew() {
    return begun == null;
  }

  /**
   * The configuration that the begun run has had so far. Ask only where it is needed: it may have a
   * value that is refused, and that the request replaces.
   */
  public RunConfig asBegun() {
    return of(Settings.NONE).withBegun(Objects.requireNonNull(begun)).resolve();
  }

  /** Applies the rules. An unknown key or a value out of range is a {@link ConfigException}. */
  public RunConfig resolve() {
    return Resolver.resolve(this);
  }
}
