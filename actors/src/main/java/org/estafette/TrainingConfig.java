package org.estafette;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.model.BaseSettings;
import org.estafette.actor.model.ChatSettings;
import org.estafette.actor.model.DataSettings;
import org.estafette.actor.record.RunFolder;
import org.estafette.actor.session.OpenedRun;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/**
 * The settings and listeners of a run. Immutable: each method returns a new configuration.
 *
 * <p>The keys are those of a configuration file, without {@code estafette.}; docs/configuration.md
 * has them all.
 */
@API(status = API.Status.STABLE)
public final class TrainingConfig {
  private final @Nullable Path file;
  private final @Nullable Path resumed;
  private final @Nullable Path folder;
  private final Map<String, String> settings;
  private final Consumer<Progress> progress;
  private final Consumer<String> messages;

  private TrainingConfig(
      @Nullable Path file,
      @Nullable Path resumed,
      @Nullable Path folder,
      Map<String, String> settings,
      Consumer<Progress> progress,
      Consumer<String> messages) {
    this.file = file;
    this.resumed = resumed;
    this.folder = folder;
    this.settings = settings;
    this.progress = progress;
    this.messages = messages;
  }

  private static TrainingConfig of(@Nullable Path file, @Nullable Path resumed) {
    return new TrainingConfig(file, resumed, null, Map.of(), p -> {}, m -> {});
  }

  /** The defaults of {@code estafette train}. */
  public static TrainingConfig defaults() {
    return of(null, null);
  }

  /** A configuration file, as {@code estafette train FILE} reads it. */
  public static TrainingConfig read(Path file) {
    return of(file, null);
  }

  /**
   * Resumes a run from its newest checkpoint, like {@code estafette train --resume}.
   *
   * @param folder of that run
   */
  public static TrainingConfig resume(Path folder) {
    return of(null, folder);
  }

  /**
   * Sets a key.
   *
   * @param value a number, a boolean, a path, a list of these, or text, which is read as the
   *     command line reads {@code --set key=text}
   */
  public TrainingConfig set(String key, Object value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value instanceof String text ? text : hocon(value));
    return new TrainingConfig(file, resumed, folder, more, progress, messages);
  }

  private static String hocon(Object value) {
    return ConfigValueFactory.fromAnyRef(plain(value)).render(ConfigRenderOptions.concise());
  }

  /** Converts paths to strings: a path is iterable, so it would otherwise become a list. */
  private static Object plain(Object value) {
    return switch (value) {
      case Path path -> path.toAbsolutePath().toString();
      case List<?> list -> list.stream().map(TrainingConfig::plain).toList();
      default -> value;
    };
  }

  /**
   * The length of the run in passes over the data, like {@code --epochs}.
   *
   * @param count above 0; it may be a fraction
   */
  public TrainingConfig epochs(double count) {
    return set("epochs", count);
  }

  /** The output folder of a new run, which must be new or empty. Default: one below runs/. */
  public TrainingConfig folder(Path newFolder) {
    return new TrainingConfig(file, resumed, newFolder, settings, progress, messages);
  }

  /**
   * Calls {@code listener} at each hundredth of the run and at each validation, on a thread of its
   * own. If it throws, the run writes a checkpoint and ends, and {@link Training#await} rethrows
   * the exception.
   */
  public TrainingConfig onProgress(Consumer<Progress> listener) {
    return new TrainingConfig(file, resumed, folder, settings, listener, messages);
  }

  /** Calls {@code listener} with what the command line would print: hints, lost workers, pauses. */
  public TrainingConfig onMessage(Consumer<String> listener) {
    return new TrainingConfig(file, resumed, folder, settings, progress, listener);
  }

  /** Whether the program or its file gives this key a value. */
  boolean sets(String key) {
    return settings.keySet().stream().map(ConfigReader::currentName).anyMatch(key::equals)
        || (file != null && ConfigReader.sets(file, key));
  }

  OpenedRun open() throws IOException {
    if (resumed == null) {
      Map<String, String> all = withBase(ConfigReader.read(file, settings), settings);
      all.putAll(DataSettings.rules(ConfigReader.read(file, all), this::sets, false));
      all.putAll(ChatSettings.of(ConfigReader.read(file, all), this::sets, false));
      return OpenedRun.fresh(
          ConfigReader.read(file, all),
          folder,
          (first, data, settled) -> {
            all.putAll(settled);
            return ConfigReader.read(file, all);
          });
    }
    RunFolder existing = RunFolder.open(resumed);
    Map<String, String> kept = new LinkedHashMap<>(settings);
    kept.putAll(
        BaseSettings.keptCommits(
            existing.config(), ConfigReader.recorded(existing.config(), settings)));
    Map<String, String> all = withBase(ConfigReader.recorded(existing.config(), kept), kept);
    return OpenedRun.resumed(existing, ConfigReader.recorded(existing.config(), all));
  }

  /** The settings, with those that tie the run to the model it starts from. */
  private Map<String, String> withBase(RunConfig config, Map<String, String> given)
      throws IOException {
    Map<String, String> all = new LinkedHashMap<>(given);
    all.putAll(BaseSettings.recorded(config, resumes()));
    return all;
  }

  boolean resumes() {
    return resumed != null;
  }

  void report(Progress now) {
    progress.accept(now);
  }

  void report(Notice notice) {
    report(notice.line());
  }

  void report(String message) {
    messages.accept(message.strip());
  }
}
