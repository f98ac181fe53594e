package org.estafette.training.files;

import com.typesafe.config.Config;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.notice.Notice;
import org.estafette.notice.Topic;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.ResumedEpochs;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * Compares the data that a start of a run reads with the run's manifest, and decides on changes.
 */
public final class DataCheck {
  /** Why a run's folder is opened again. */
  public enum Occasion {
    /** The user has asked for it, and may have changed the data on purpose. */
    RESUME,
    /** A task or a standby goes on with the run, or finds that it was stopped. */
    TAKEOVER,
    /** A task finds that its job has finished. */
    FINISHED,

    /** A sweep is about to rank another trial against this one. */
    TRIAL
  }

  private DataCheck() {}

  /** The manifest of a new run. Large data that was never hashed takes long. */
  public static DataManifest ofNewRun(RunParts parts, Consumer<Notice> notices) throws IOException {
    return new DataReading(parts.config()).manifest(parts.dataset(), List.of(), notices);
  }

  /**
   * The manifest with which a run goes on. It records a change that is accepted.
   *
   * @param before the configuration that the run had
   * @param recorded the manifest that it had; null if its folder has none
   * @throws ConfigException if the data has changed, and the run must not go on with it
   */
  public static DataManifest ofBegunRun(
      RunFolder folder,
      RunConfig before,
      @Nullable DataManifest recorded,
      RunParts parts,
      Occasion occasion,
      Consumer<Notice> notices)
      throws IOException {
    RunConfig config = parts.config();
    DataReading reading = new DataReading(config);
    DataManifest now =
        reading.manifest(
            parts.dataset(), recorded == null ? List.of() : recorded.pieces(), notices);
    List<String> changes =
        new ArrayList<>(recorded == null ? List.of() : recorded.head().changes());
    DataChange change =
        (recorded == null ? bySize(before, config, now) : DataChange.between(recorded, now))
            .orElse(null);
    if (change != null && parts.dataset() instanceof StreamedText text) {
      change =
          DataChange.ofSources(before.data().paths(), config.data().paths(), text).orElse(change);
    }
    if (change != null) {
      boolean byEpochs = !config.epochs().off();
      if (!isOnlyOutput(change, reading)) {
        if (recorded != null && change.hasSameFiles(recorded, now) && readsAlike(before, config)) {
          throw ConfigException.formatted(
              "the run in %s would now get other tokens from %s (expected the same, as neither"
                  + " files nor settings have changed); if the text is not UTF-8, set"
                  + " data.encoding to what the run began with, and otherwise start a new run"
                  + " from the checkpoint with --model",
              folder.path(), DataChange.reread(recorded, now));
        }
        if (occasion != Occasion.RESUME) {
          throw refusal(change, occasion, folder, config, parts.dataset());
        }
        if (isFixed(change, config, parts.dataset())
            || (change.training() && byEpochs && ResumedEpochs.asksForEpochs(before, config))) {
          throw new ConfigException(
              "--resume with other training data: "
                  + change.what()
                  + " (expected no change): the run would repeat some samples and leave out others;"
                  + " to change the data, start a new run from the checkpoint with --model");
        }
      }
      String data = change.training() ? "training" : "held-out";
      String effect =
          change.training() && byEpochs ? "; some samples are repeated or left out" : "";
      String text = "the run goes on with other " + data + " data: " + change.what() + effect;
      notices.accept(Notice.caution(text).about(Topic.RESUMED_EPOCHS));
      changes.add(change.finding(savedTokens(folder, parts)));
    }
    DataManifest next = now.withChanges(changes);
    return recorded != null && next.equals(recorded) ? recorded : next;
  }

  /**
   * Checks a run's data without changing its folder. It opens the data only if a file was written
   * since the manifest. Data that is gone is no other data, and passes.
   *
   * @param config the run's
   * @throws ConfigException if the data has changed
   */
  public static void ofFiles(
      RunFolder folder, RunConfig config, Occasion occasion, Consumer<Notice> notices)
      throws IOException {
    DataManifest.Head head = DataManifest.firstLine(folder).orElse(null);
    if (head == null || head.pieces() == 0) {
      return;
    }
    DataReading reading = new DataReading(config);
    if (reading.isComplete()
        && (head.listing().isEmpty() || !head.listing().equals(reading.listing()))) {
      Dataset dataset = Datasets.open(config, ReadProgress.NONE, _ -> {});
      check(folder, config, reading, dataset, occasion, notices);
    }
  }

  /** Refuses the tokens that a standby has read unless they are the run's. */
  public static void ofStandby(RunFolder folder, RunParts parts, Consumer<Notice> notices)
      throws IOException {
    RunConfig config = parts.config();
    check(folder, config, new DataReading(config), parts.dataset(), Occasion.TAKEOVER, notices);
  }

  private static void check(
      RunFolder folder,
      RunConfig config,
      DataReading reading,
      Dataset dataset,
      Occasion occasion,
      Consumer<Notice> notices)
      throws IOException {
    DataManifest recorded = DataManifest.read(folder).orElse(null);
    if (recorded == null) {
      return;
    }
    Optional<DataChange> change =
        DataChange.between(recorded, reading.manifest(dataset, recorded.pieces(), notices));
    if (change.isPresent() && !isOnlyOutput(change.get(), reading)) {
      throw refusal(change.get(), occasion, folder, config, dataset);
    }
  }

  private static Optional<DataChange> bySize(RunConfig before, RunConfig config, DataManifest now) {
    long size = now.head().trainingTokens();
    return config.epochs().off() || before.data().size() == size
        ? Optional.empty()
        : Optional.of(DataChange.ofSize(before.data().size(), size));
  }

  /** Whether both ask for the same tokens. A file has only one right encoding. */
  private static boolean readsAlike(RunConfig before, RunConfig now) {
    return Stream.of("seed", "model.context", "loss", "data")
        .allMatch(key -> reading(before).getValue(key).equals(reading(now).getValue(key)));
  }

  private static Config reading(RunConfig config) {
    Config keys = config.source().getConfig("estafette").withoutPath("data.encoding");
    // A path may have moved, but the order of several matters.
    return config.data().paths().size() == 1 ? keys.withoutPath("data.path") : keys;
  }

  private static boolean isOnlyOutput(DataChange change, DataReading reading) {
    return !change.pieces().isEmpty() && change.pieces().stream().allMatch(reading::isOutput);
  }

  /** Chats must stay. A run by tokens keeps no place in them, so it may cut them differently. */
  private static boolean isFixed(DataChange change, RunConfig config, Dataset dataset) {
    return dataset instanceof ExampleDataset
        && change.training()
        && (!config.epochs().off() || !change.pieces().isEmpty());
  }

  private static ConfigException refusal(
      DataChange change, Occasion occasion, RunFolder folder, RunConfig config, Dataset dataset) {
    if (occasion == Occasion.TRIAL) {
      return ConfigException.formatted(
          "the trial in %s had other data: %s (expected no change, so that the trials compare);"
              + " put the data back as it was, or begin a new sweep",
          folder.path(), change.what());
    }
    String otherwise =
        occasion == Occasion.FINISHED || isFixed(change, config, dataset)
            ? "choose another --out for a run on the new data"
            : "add --resume to `estafette train` to go on with the new data";
    return new ConfigException(
        "the run in "
            + folder.path()
            + (occasion == Occasion.FINISHED ? " has finished on" : " was trained on")
            + " other data: "
            + change.what()
            + " (expected no change); put the data back as it was, or "
            + otherwise);
  }

  /** The tokens of the checkpoint from which the run goes on. */
  private static long savedTokens(RunFolder folder, RunParts parts) throws IOException {
    StateCheckpoints checkpoints =
        parts.checkpoints(
            folder.checkpoints(), parts.config().output().checkpoint().keep(), folder.name());
    StoredCheckpoint newest = checkpoints.latest().checkpoint();
    return newest == null ? 0 : checkpoints.read(newest).tokens();
  }
}
