package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.algorithm.server.ServerState;
import org.estafette.cache.UserCache;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.ConfigSource;
import org.estafette.training.feed.DataExtension;
import org.estafette.training.feed.DataUse;
import org.estafette.training.feed.ResumedEpochs;
import org.estafette.training.feed.ResumedStream;
import org.estafette.training.feed.SavedPlace;
import org.estafette.training.files.DataCheck;
import org.estafette.training.files.DataManifest;
import org.estafette.training.memory.Placement;
import org.estafette.training.migration.folder.EarlierPlace;
import org.estafette.training.migration.folder.FolderUpgrade;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.CheckpointPlace;
import org.estafette.training.run.FittedInputs;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A run's configuration and its folder.
 *
 * @param existing the folder of a resumed run; null for a new run, whose folder is created by
 *     {@link #begin} after data and configuration have been checked
 * @param out where to create the new folder; null for the default, below {@code runs/}
 * @param previous what the run had before the resume; null for a new run
 * @param source completes the configuration of a new run, once its data is open
 * @param data the manifest that {@link #begin} writes; null until the data is {@link #checked}
 */
public record OpenedRun(
    RunConfig config,
    @Nullable RunFolder existing,
    @Nullable Path out,
    @Nullable Previous previous,
    ConfigSource source,
    @Nullable DataManifest data) {

  /**
   * A run before its resume.
   *
   * @param text of its config.conf
   * @param metricsBytes size of its metrics file
   * @param data its manifest; null if it had none
   * @param stream opens its text where it was; null unless that is streamed
   */
  record Previous(
      Supplier<RunConfig> config,
      String text,
      long metricsBytes,
      @Nullable DataManifest data,
      DataCheck.Occasion occasion,
      @Nullable ResumedStream stream) {}

  public static OpenedRun fresh(RunConfig config, @Nullable Path out, ConfigSource source) {
    return new OpenedRun(config, null, out, null, source, null);
  }

  /**
   * A resumed run, which uses {@code config} from now on.
   *
   * @throws org.estafette.training.config.setting.ConfigException if an extension rules that out
   */
  static OpenedRun resumed(
      RunFolder folder, Supplier<RunConfig> before, RunConfig config, DataCheck.Occasion occasion)
      throws IOException {
    for (RunExtension extension : Extensions.all(RunExtension.class)) {
      extension.checkRecords(folder, config);
      extension.checkResume(before, config);
    }
    DataExtension.of(config).ifPresent(data -> data.checkResume(before.get(), config));
    boolean hasEpochs = !config.epochs().off() || config.data().size() > 0;
    RunConfig now = hasEpochs ? ResumedEpochs.asBegun(before.get(), config) : config;
    boolean streamed = StreamSection.of(now).enabled();
    StoredCheckpoint newest =
        streamed || ResumedSchedule.applies(now)
            ? new CheckpointStore(folder.checkpoints(), 1).latest().checkpoint()
            : null;
    return new OpenedRun(
        newest != null && ResumedSchedule.applies(now)
            ? ResumedSchedule.of(newest, before, now)
            : now,
        folder,
        null,
        new Previous(
            before,
            Files.readString(folder.config()),
            metricsBytes(folder),
            DataManifest.read(folder).orElse(null),
            occasion,
            newest != null && streamed ? stream(before.get(), newest) : null),
        ConfigSource.SAME,
        null);
  }

  /** Null if the run has not streamed its text so far. */
  private static @Nullable ResumedStream stream(RunConfig before, StoredCheckpoint checkpoint)
      throws IOException {
    SavedPlace place = CheckpointPlace.inData(checkpoint).orElse(null);
    if (place == null && !StreamSection.of(before).enabled()) {
      return null;
    }
    ServerState state = StateCheckpoints.withoutModel(checkpoint);
    return new ResumedStream(
        before, state, place != null ? (_, _, _) -> place : new EarlierPlace(before, state));
  }

  /** For a simulation, which goes on with the very rounds that it has saved. */
  public OpenedRun withItsSampleNumbers() {
    Previous same =
        previous == null
            ? null
            : new Previous(
                previous.config(),
                previous.text(),
                previous.metricsBytes(),
                previous.data(),
                previous.occasion(),
                null);
    return new OpenedRun(config, existing, out, same, source, data);
  }

  public OpenedRun with(RunConfig other, @Nullable RunFolder folder) {
    return new OpenedRun(other, folder, out, previous, source, data);
  }

  /**
   * Opens the data and the devices, and plans the run. It must {@link #begin} {@link #with} the
   * configuration of the parts that are built from them, which has what follows from the data.
   */
  public RunInputs openInputs(ReadProgress progress, Consumer<Notice> notices)
      throws UnreadableDataException {
    return RunInputs.open(config, dataUse(), progress, notices, null);
  }

  private DataUse dataUse() {
    if (previous == null) {
      return new DataUse.New(source);
    }
    if (previous.stream() != null) {
      return previous.stream();
    }
    return config.epochs().off() ? DataUse.RECORDED : new DataUse.Resumed(previous.config().get());
  }

  /** The same on the best device into which the run fits. */
  public FittedInputs fit(Placement placement, ReadProgress progress, Consumer<Notice> notices)
      throws UnreadableDataException {
    Consumer<Notice> once = Notices.once(notices);
    FittedInputs.Opener opener =
        FittedInputs.orLeaner(
            device -> on(device).openInputs(progress, once),
            leaner -> device -> retuned(leaner).on(device).openInputs(progress, once),
            placement);
    return FittedInputs.open(opener, placement, false);
  }

  /** The source gets the settings, so that tuning chooses what goes with them. */
  private OpenedRun retuned(Settings leaner) {
    return fresh(config, out, (first, data, found) -> source.read(first, data, leaner.over(found)));
  }

  private OpenedRun on(UnaryOperator<RunConfig> device) {
    return new OpenedRun(
        device.apply(config),
        existing,
        out,
        previous,
        (first, data, settled) -> device.apply(source.read(first, data, settled)),
        null);
  }

  /**
   * A copy with the configuration of its parts and the manifest of their data.
   *
   * @throws org.estafette.training.config.setting.ConfigException if the run cannot go on with that
   *     data
   */
  public OpenedRun checked(RunParts parts, Consumer<Notice> notices) throws IOException {
    if (previous != null && previous.stream() == null && parts.feed().streams()) {
      ResumedEpochs.cautionOfPasses(previous.config().get(), parts.config()).ifPresent(notices);
    }
    DataManifest manifest =
        previous == null || existing == null
            ? DataCheck.ofNewRun(parts, notices)
            : DataCheck.ofBegunRun(
                existing,
                previous.config().get(),
                previous.data(),
                parts,
                previous.occasion(),
                notices);
    return new OpenedRun(parts.config(), existing, out, previous, source, manifest);
  }

  /**
   * Creates the folder, writes the manifest and the effective configuration, and directs the log
   * there.
   */
  public RunFolder begin() throws IOException {
    RunFolder folder = existing;
    Path place =
        folder != null ? folder.path() : out != null ? out : Path.of(config.output().runFolder());
    UserCache.get().leaveRoom(place, 0, CheckpointStore.LEAST_SPARE_BYTES);
    if (folder == null) {
      folder =
          out != null
              ? RunFolder.createAt(out)
              : RunFolder.create(
                  Path.of(config.output().runFolder()), config.name(), LocalDateTime.now());
    } else {
      folder.keepPrivate();
      FolderUpgrade.run(folder);
    }
    if (data != null && (previous == null || !data.equals(previous.data()))) {
      data.write(folder);
    }
    folder.writeConfig(ConfigWriter.render(config));
    logTo(log(folder));
    return folder;
  }

  public static void logTo(String file) {
    System.setProperty("estafette.log", file);
    if (hasLogback()) {
      LoggingDefaults.logTo(file);
    }
  }

  /** Closes the log if it is that run's, because Windows cannot delete an open file. */
  public static void closeLog(RunFolder folder) {
    if (hasLogback()) {
      LoggingDefaults.close(log(folder));
    }
  }

  private static String log(RunFolder folder) {
    return folder.logs().resolve("estafette.log").toString();
  }

  /** By name, because an application may have replaced Logback. */
  private static boolean hasLogback() {
    return LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.");
  }

  /**
   * Undoes {@link #begin} for a run that could not start, unless something was recorded. Otherwise
   * {@code --resume} would find an empty run, or one whose new configuration cannot be used.
   */
  public void rollBack(RunFolder folder) throws IOException {
    if (hasRecorded(folder)) {
      return;
    }
    if (previous != null) {
      folder.writeConfig(previous.text());
      DataManifest former = previous.data();
      if (former == null) {
        DataManifest.delete(folder);
      } else if (!former.equals(data)) {
        former.write(folder);
      }
    } else if (!hasCheckpoint(folder)) {
      closeLog(folder); // Or the next attempt would find --out not empty on Windows.
      Platform.current().files().deleteTreeUnlessInUse(folder.path());
    }
  }

  /** Whether metrics have been written since the run was opened. */
  public boolean hasRecorded(RunFolder folder) throws IOException {
    return metricsBytes(folder) > (previous == null ? 0 : previous.metricsBytes());
  }

  /** The folder of claimed epochs does not count: a server that failed to start has one, too. */
  private static boolean hasCheckpoint(RunFolder folder) throws IOException {
    return Folders.list(folder.checkpoints()).stream()
        .anyMatch(p -> !p.getFileName().toString().equals("epochs"));
  }

  private static long metricsBytes(RunFolder folder) throws IOException {
    return Files.exists(folder.metrics()) ? Files.size(folder.metrics()) : 0;
  }
}
