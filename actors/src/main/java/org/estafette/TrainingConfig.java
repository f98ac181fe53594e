package org.estafette;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.estafette.actor.session.MachineSetup;
import org.estafette.actor.session.PretrainedModel;
import org.estafette.actor.session.RunStart;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.rule.Preset;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;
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
  private final Task task;
  private final Consumer<Progress> progress;
  private final Consumer<String> messages;

  /** The stored model to start from, if any, and the defaults that the program has asked for. */
  private record Task(@Nullable Path model, List<Preset> presets) {
    Task with(Preset preset) {
      return new Task(model, Stream.concat(presets.stream(), Stream.of(preset)).toList());
    }
  }

  private TrainingConfig(
      @Nullable Path file,
      @Nullable Path resumed,
      @Nullable Path folder,
      Map<String, String> settings,
      Task task,
      Consumer<Progress> progress,
      Consumer<String> messages) {
    this.file = file;
    this.resumed = resumed;
    this.folder = folder;
    this.settings = settings;
    this.task = task;
    this.progress = progress;
    this.messages = messages;
  }

  private static TrainingConfig of(@Nullable Path file, @Nullable Path resumed) {
    return new TrainingConfig(
        file, resumed, null, Map.of(), new Task(null, List.of()), p -> {}, m -> {});
  }

  /** The defaults of {@code estafette train}. */
  public static TrainingConfig defaults() {
    return of(null, null);
  }

  /**
   * A task for tests that needs no file: three workers train a GPT of one layer on a generated
   * text, in 80 rounds of 5 steps.
   */
  public static TrainingConfig tiny() {
    return TinyTask.config();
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
    return new TrainingConfig(file, resumed, folder, more, task, progress, messages);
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

  /**
   * Fine-tunes a stored model, like {@code --model}: with its tokenizer, and with the learning
   * rate, steps, length and workers that the command line would choose.
   *
   * @param name {@code org/name[@revision]} on the Hugging Face Hub, or a path
   */
  public TrainingConfig model(String name) {
    return model(Path.of(name));
  }

  /** As {@link #model(String)}, for the folder of a model or an adapter, or for a checkpoint. */
  public TrainingConfig model(Path stored) {
    return with(new Task(stored, task.presets()));
  }

  /**
   * Trains adapters for the {@link #model(String) model} instead of its weights, like {@code
   * --lora}.
   */
  public TrainingConfig lora() {
    return with(task.with(Preset.ADAPTERS));
  }

  /** Reads the data as a table and predicts this column, with the defaults of {@code --label}. */
  public TrainingConfig label(String column) {
    return set("data.kind", "table").set("data.table.label", hocon(column));
  }

  private TrainingConfig with(Task other) {
    return new TrainingConfig(file, resumed, folder, settings, other, progress, messages);
  }

  /** The output folder of a new run, which must be new or empty. Default: one below runs/. */
  public TrainingConfig folder(Path newFolder) {
    return new TrainingConfig(file, resumed, newFolder, settings, task, progress, messages);
  }

  /**
   * Calls {@code listener} as the model gains tokens, at least at each hundredth of the run and at
   * each validation, on a thread of its own. If it throws, the run writes a checkpoint and ends,
   * and {@link Training#await} rethrows the exception.
   */
  public TrainingConfig onProgress(Consumer<Progress> listener) {
    return new TrainingConfig(file, resumed, folder, settings, task, listener, messages);
  }

  /** Calls {@code listener} with what the command line would print: hints, lost workers, pauses. */
  public TrainingConfig onMessage(Consumer<String> listener) {
    return new TrainingConfig(file, resumed, folder, settings, task, progress, listener);
  }

  MachineSetup open() throws IOException {
    return MachineSetup.inThisJvm(start());
  }

  RunStart start() throws IOException {
    RunFolder existing = resumed == null ? null : RunFolder.open(resumed);
    Request request = Request.of(file, ConfigReader.set(settings));
    if (existing != null) {
      request = request.resuming(existing.config());
    }
    for (Preset preset : task.presets()) {
      request = request.with(preset);
    }
    Path stored = task.model();
    if (stored != null) {
      PretrainedModel model = PretrainedModel.open(request, stored, null);
      request = model.addTo(request);
      if (existing == null) {
        model.checkTokenizer(request.resolve());
      }
    }
    if (task.presets().contains(Preset.ADAPTERS) && request.resolve().model().lora().isEmpty()) {
      throw new ConfigException(
          "lora() for a run without adapters (expected model(...) as well, and a model.lora.rank"
              + " above 0)");
    }
    return new RunStart(request, folder, existing);
  }

  /** The arguments with which {@code estafette train} does the same. */
  List<String> arguments() {
    List<String> words = new ArrayList<>();
    if (file != null) {
      words.add(file.toAbsolutePath().toString());
    }
    if (resumed != null) {
      words.addAll(List.of("--resume", "--out=" + resumed));
    } else if (folder != null) {
      words.add("--out=" + folder);
    }
    if (task.model() != null) {
      words.add("--model=" + task.model());
    }
    if (task.presets().contains(Preset.ADAPTERS)) {
      words.add("--lora");
    }
    settings.forEach((key, value) -> words.add("--set=" + key + "=" + value));
    return words;
  }

  /** The run's folder, if the configuration names one. */
  Path folderOr(Path otherwise) {
    return resumed != null ? resumed : folder != null ? folder : otherwise;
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
