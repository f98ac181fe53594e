package org.estafette.training.model;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.Reading;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;

/**
 * The settings that tie a run to its data: the commits of data sets on the Hub, and whether it is
 * streamed.
 */
public final class DataSettings {
  private static final String VALIDATION = "data.validation";

  /** The sizes of text above which a run streams it unasked. */
  private static final long STREAMED = 1L << 30;

  private static final long STREAMED_FROM_SCRATCH = 1L << 24;

  private DataSettings() {}

  /** Fetches the data sets, and replaces branches and tags by their commits. */
  public static Settings commits(RunConfig config) throws IOException {
    if (!config.data().isText()) {
      return Settings.NONE;
    }
    String validation = config.text(VALIDATION);
    SplitUse use =
        DataFiles.isShare(validation) ? SplitUse.TRAINING_AND_VALIDATION : SplitUse.TRAINING;
    boolean streamed = StreamSection.of(config).enabled();
    List<String> paths = new ArrayList<>();
    for (String one : config.data().paths()) {
      paths.add(streamed ? StreamedCorpus.pinned(one, use) : HubData.pinned(one, use));
    }
    return changes(
        config, paths, HubData.pinned(validation, SplitUse.MEASURING), BaseSettings.PINNED);
  }

  /** The same for some paths and names. */
  public static List<String> pinned(List<String> given, SplitUse use) throws IOException {
    List<String> all = new ArrayList<>();
    for (String one : given) {
      all.add(HubData.pinned(one, use));
    }
    return all;
  }

  /** Whether a new run streams its text. This comes before all that would fetch it. */
  public static Settings streaming(Request request) throws IOException {
    RunConfig config = request.resolve();
    StreamSection keys = StreamSection.of(config);
    if (keys.mode().equals("off") || keys.enabled() || !namesText(config)) {
      return Settings.NONE;
    }
    String why =
        keys.weights().isEmpty()
            ? "the text is too large to be read before the first step"
            : "only streamed text is mixed by weights";
    Settings streamed = Settings.NONE.withDerived(StreamSection.MODE, "on", why);
    return !keys.weights().isEmpty() || gainsFromStreaming(config, config.with(streamed))
        ? streamed
        : Settings.NONE;
  }

  /** Only very large text is worth it, unless a model is pre-trained from a shape. */
  private static boolean gainsFromStreaming(RunConfig config, RunConfig streamed)
      throws IOException {
    boolean fromScratch =
        !BaseSettings.architecture(config).isEmpty() && config.model().init().isEmpty();
    long bytes = fromScratch ? STREAMED_FROM_SCRATCH : STREAMED;
    return config.tuned()
        && Planner.refusals(streamed, Facts.of(Circumstance.OPEN_LENGTH)).isEmpty()
        && StreamedCorpus.suits(
            Datasets.request(streamed, false, ReadProgress.NONE, DataSettings::showWait), bytes);
  }

  /** The run has no screen yet. All else that a look at its data finds is said when it opens it. */
  private static void showWait(Notice notice) {
    if (notice.label() == Label.WAITING) {
      Notices.printer(System.err).accept(notice);
    }
  }

  /** Has a run's model measured on data that is read as usual, but with its own tokens. */
  public static Settings forOtherData(RunConfig config, String why) {
    List<Reading> kept =
        Stream.of(Reading.LITERAL_TOKENIZER, Reading.NAMED_TOKENIZER, Reading.DEFAULT_TEMPLATE)
            .filter(config.data().reading()::contains)
            .toList();
    return Settings.NONE.withDerived(DataSection.READING, Reading.value(kept), why);
  }

  /** Whether the run's data has validation or test files, on which any model can be measured. */
  public static boolean hasHeldOutFiles(RunConfig config) throws IOException {
    return namesText(config)
        && DataFiles.hasHeldOutFiles(Datasets.request(config, true, ReadProgress.NONE, _ -> {}));
  }

  private static boolean namesText(RunConfig config) {
    return config.data().isText() && !config.data().path().isEmpty() && !config.model().external();
  }

  /** The commits that a resumed run keeps, where it is given the same names without a revision. */
  static Settings keptCommits(Supplier<RunConfig> begun, RunConfig now) {
    if (names(now).noneMatch(name -> name.hub().isLatest())) {
      return Settings.NONE;
    }
    RunConfig recorded = begun.get();
    return changes(
        now,
        asBegun(recorded, now.data().paths()),
        asBegun(recorded, now.text(VALIDATION)),
        BaseSettings.AS_BEGUN);
  }

  /** Paths as they are, and names without a revision at the commits that a run has for them. */
  public static List<String> asBegun(RunConfig recorded, List<String> given) {
    return given.stream().map(one -> asBegun(recorded, one)).toList();
  }

  private static String asBegun(RunConfig recorded, String given) {
    DataSetName name = DataSetName.of(given);
    if (name == null || !name.hub().isLatest()) {
      return given;
    }
    return names(recorded)
        .filter(begun -> begun.hub().repository().equals(name.hub().repository()))
        .min(Comparator.comparing(begun -> !begun.choice().equals(name.choice())))
        .map(begun -> name.at(begun.hub().revision()).toString())
        .orElse(given);
  }

  private static Stream<DataSetName> names(RunConfig config) {
    return Stream.concat(config.data().paths().stream(), Stream.of(config.text(VALIDATION)))
        .flatMap(given -> Stream.ofNullable(DataSetName.of(given)));
  }

  private static Settings changes(
      RunConfig config, List<String> paths, String validation, String reason) {
    Settings settings = Settings.NONE;
    if (!paths.equals(config.data().paths())) {
      settings = settings.withDerived("data.path", DataSection.setting(paths), reason);
    }
    if (!validation.equals(config.text(VALIDATION))) {
      settings = settings.withDerived(VALIDATION, validation, reason);
    }
    return settings;
  }
}
