package org.estafette.training.record;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.estafette.platform.Folders;
import org.estafette.training.config.ChangedSetting;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.WholeNumber;
import org.estafette.training.migration.Ledgers;
import org.estafette.training.migration.Retraction;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.TaskScore;
import org.jspecify.annotations.Nullable;

/**
 * A run's key results, from the readable parts of its folder.
 *
 * @param name of the folder
 * @param folder an absolute path
 * @param state whether it is running or how it ended
 * @param updated when its metrics were last written, in ISO 8601
 * @param strategy a short name; null if the run has not ended
 * @param tokens trained on
 * @param budgetTokens length of the run; null if its configuration cannot be read
 * @param tokensPerSecond mean throughput; null if it is unknown
 * @param trainLoss in nats; null if there is none
 * @param validationLoss the last one, in nats; null if there is none
 * @param validationAccuracy 0 … 1; null if the model is not a classifier
 * @param score the last held-out one of a run with rewards; null for others
 * @param checkpoint the last one, an absolute path; null if the run has not ended
 * @param settings that the user has changed, as text
 * @param problem what cannot be read or is misleading; null if there is nothing
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FolderOverview(
    String name,
    String folder,
    State state,
    String updated,
    @Nullable String strategy,
    long tokens,
    @Nullable Long budgetTokens,
    double seconds,
    @Nullable Double tokensPerSecond,
    @Nullable Double trainLoss,
    @Nullable Double validationLoss,
    @Nullable Double validationAccuracy,
    @Nullable TaskScore score,
    @Nullable String checkpoint,
    Map<String, String> settings,
    @Nullable String problem) {

  public enum State {
    /** The run is active on this machine. */
    RUNNING,
    /** The run has used up its token budget. */
    FINISHED,
    /** A user stopped the run. */
    STOPPED,
    /** The run has no summary: it was interrupted, or is running on another machine. */
    UNFINISHED;

    /** Its name in JSON. */
    @JsonValue
    public String json() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The runs in a folder, in no particular order.
   *
   * @param runs may not exist
   * @param running tests whether the run in a folder is running
   * @throws IOException if the folder cannot be listed
   */
  public static List<FolderOverview> in(Path runs, Predicate<Path> running) throws IOException {
    List<FolderOverview> found = new ArrayList<>();
    for (Path path : Folders.listIfExists(runs)) {
      RunFolder folder = new RunFolder(path.toAbsolutePath().normalize());
      if (Files.exists(folder.config()) || Files.exists(folder.metrics())) {
        found.add(of(folder, running.test(path)));
      }
    }
    return found;
  }

  private static FolderOverview of(RunFolder folder, boolean running) throws IOException {
    List<String> problems = new ArrayList<>();
    Summary summary = null;
    List<Metric> last = List.of();
    try {
      // A resumed run still has the summary from when it first stopped.
      summary = running || !Files.exists(folder.summary()) ? null : Summary.read(folder.summary());
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    try {
      last = summary == null ? MetricsEnd.lastValidated(folder.metrics()) : last;
    } catch (IOException e) {
      problems.add("cannot read " + folder.metrics() + ": " + e);
    }
    Map<String, String> settings = new LinkedHashMap<>();
    Long budget = null;
    try {
      String hocon = folder.readConfig();
      List<ChangedSetting> all = ChangedSetting.of(hocon);
      Retraction.of(hocon).ifPresent(r -> problems.add(r.finding() + ": " + r.reason()));
      all.stream()
          .filter(changed -> !changed.chosen())
          .forEach(changed -> settings.put(changed.key(), changed.value()));
      String defaultTokens = ConfigReader.reference().getString("estafette.tokens");
      budget = WholeNumber.parse(settings.getOrDefault("tokens", defaultTokens));
      boolean ofScripts = all.stream().anyMatch(each -> each.key().equals("model.process.tensors"));
      if (ofScripts && summary != null && summary.plannedTokens() != null) {
        budget = summary.plannedTokens(); // Their epochs may have decided the length.
      }
    } catch (IOException | ConfigException | NumberFormatException e) {
      problems.add("cannot read " + folder.config() + ": " + e.getMessage());
    }
    ReportTiles figures = new ReportTiles(new FolderContents(folder.name(), "", summary, last, 0));
    Path written = Files.exists(folder.metrics()) ? folder.metrics() : folder.config();
    return new FolderOverview(
        folder.name(),
        folder.path().toString(),
        running
            ? State.RUNNING
            : summary == null
                ? State.UNFINISHED
                : stoppedEarly(summary, budget) ? State.STOPPED : State.FINISHED,
        Files.getLastModifiedTime(written).toInstant().truncatedTo(ChronoUnit.SECONDS).toString(),
        summary == null ? null : summary.strategy(),
        (long) figures.tokens(),
        budget,
        figures.seconds(),
        finiteOrNull(figures.rate()),
        finiteOrNull(figures.training()),
        finiteOrNull(figures.validation()),
        finiteOrNull(figures.accuracy()),
        figures.heldOut(),
        summary == null || summary.checkpoint() == null
            ? null
            : folder.path().resolve(summary.checkpoint()).toString(),
        settings,
        problems.isEmpty() ? null : String.join("; ", problems));
  }

  /**
   * Steps of examples may fall a few tokens short of the budget; a run with a ledger may end
   * earlier.
   */
  private static boolean stoppedEarly(Summary summary, @Nullable Long budget) {
    FineTuneResult fineTune = summary.fineTune();
    boolean complete =
        fineTune != null && fineTune.complete() && !Ledgers.isEntry(summary.extras());
    return !complete && budget != null && summary.tokens() < budget;
  }

  private static @Nullable Double finiteOrNull(@Nullable Double value) {
    return value == null || !Double.isFinite(value) ? null : value;
  }
}
