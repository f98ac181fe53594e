package org.estafette.training.feed;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.algorithm.data.StreamPosition;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.section.Epochs;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.PlanRefusal;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/**
 * A run's data, and its configuration with the settings that follow from the data. They are settled
 * once and recorded, so that nodes and a resumed run only read them.
 *
 * @param run null unless a node has brought other data than the run's
 */
public record SettledData(RunConfig config, Dataset dataset, @Nullable RunData run) {
  private static final String GOES_BY_TOKENS = "the run goes by tokens";
  private static final Settings BY_TOKENS =
      Settings.NONE
          .withDerived("epochs", "off", GOES_BY_TOKENS)
          .withDerived("data.size", 0, GOES_BY_TOKENS);

  /** With the run's own data. */
  public SettledData(RunConfig config, Dataset dataset) {
    this(config, dataset, null);
  }

  /** Opens the data of a begun run, and refuses other examples than its epochs were counted on. */
  static SettledData recorded(RunConfig config, Datasets opener) throws UnreadableDataException {
    Dataset dataset = opener.open(config, null, false);
    long size = Feed.size(config, dataset);
    if (opener.byEpochs(config) && size != config.data().size()) {
      String difference =
          Texts.format(
              "the training data has %,d tokens (expected %,d, as when the run began): to take"
                  + " each sample once, a run by epochs needs the same data on every node",
              size, config.data().size());
      if (dataset instanceof ExampleDataset) {
        throw new ConfigException(difference);
      }
      opener.notices().accept(Notice.caution(difference));
    }
    return new SettledData(config, dataset);
  }

  /** Opens a node's own data, and refuses it if it needs another loss than the run's. */
  static SettledData own(RunConfig config, int workers, RunData run, Datasets opener)
      throws UnreadableDataException {
    Dataset dataset = opener.open(config, workers, null, false);
    if (Feed.isPreferences(dataset) != run.preferences()) {
      throw new ConfigException(
          run.preferences()
              ? "this node's data is not preferences (expected records with the fields chosen and"
                  + " rejected, as the run has)"
              : "this node's data is preferences (expected chats or text, as the run has)");
    }
    return new SettledData(config, dataset, run);
  }

  /**
   * Opens the data of a resumed run by epochs. Its epochs may be only a default, so unless the
   * resume asks for some, a text goes on with every change that a run by tokens allows.
   */
  static SettledData resumed(RunConfig before, RunConfig config, Datasets opener)
      throws UnreadableDataException {
    boolean asked = ResumedEpochs.asksForEpochs(before, config);
    if (asked) {
      checkOneLength(config);
    }
    Optional<PlanRefusal> conflict = opener.plan(config).refusalOf(FeedKind.EPOCHS);
    if (conflict.isPresent()) {
      if (asked) {
        throw new ConfigException(conflict.get().message());
      }
      String obstacle = conflict.get().against(FeedKind.EPOCHS, config);
      opener.notices().accept(ResumedEpochs.caution(obstacle + "; the run goes on by tokens"));
      RunConfig byTokens = byTokens(config);
      return new SettledData(byTokens, opener.open(byTokens, null, false));
    }
    Dataset dataset = opener.open(config, null, false);
    long size = Feed.size(config, dataset);
    Optional<String> change =
        ResumedEpochs.changeOfSteps(before, config).filter(_ -> !(dataset instanceof StreamedText));
    if (change.isPresent() && (asked || dataset instanceof ExampleDataset)) {
      throw new ConfigException(
          "--resume with "
              + change.get()
              + " (expected no change): a run by epochs would repeat some samples and leave out"
              + " others; to change it, start a new run from the checkpoint with --model");
    }
    change
        .map(what -> ResumedEpochs.caution(what + ": some samples are repeated or left out"))
        .ifPresent(opener.notices());
    double epochs = asked ? config.epochs().of(size) : before.epochs().count();
    SettledData data =
        new SettledData(config.with(changed(config, passes(config, epochs, size))), dataset);
    return asked ? data.counted(false, opener) : data;
  }

  /** Opens the data of a new run, and settles what follows from it. */
  static SettledData fresh(RunConfig given, ConfigSource source, Datasets opener)
      throws UnreadableDataException {
    checkOneLength(given);
    boolean overridden = !given.epochs().off() && given.isSet("tokens");
    if (!overridden && isChangedCopy(given, opener)) {
      overridden = true;
      opener
          .notices()
          .accept(
              Notice.caution(
                  "the file's epochs do not fit its tokens or the other settings, so the run"
                      + " goes by tokens; to choose epochs, add --epochs N"));
    }
    RunConfig first = overridden ? byTokens(given) : given;
    RunPlan plan = Planner.plan(first, opener.facts().with(Circumstance.OPEN_LENGTH, false));
    DataExtension own = DataExtension.of(first).orElse(null);
    Settings columns = own == null ? Settings.NONE : own.settle(first, opener.notices());
    columns = atBeginning(first).over(columns);
    first = first.with(columns);
    Dataset read = opener.open(first, null, false);
    Settings counting = read instanceof StreamedText text ? counting(first, text) : Settings.NONE;
    if (!counting.isEmpty()) {
      columns = counting.over(columns);
      first = first.with(columns);
      StreamedCorpus.close(read);
      read = opener.open(first, null, false);
    }
    RunConfig config =
        source.read(first, read, changed(given, length(plan, read, overridden)).over(columns));
    SettledData data = new SettledData(config, reopened(first, read, config, opener));
    return opener.byEpochs(config) ? data.counted(first.epochs().off(), opener) : data;
  }

  /** Takes back what a resume has recorded in the file of which a new run has a copy. */
  private static Settings atBeginning(RunConfig config) {
    String why = "a new run is at its beginning";
    Settings reset = Settings.NONE;
    if (!config.hasDefault(StreamSection.POSITION)) {
      reset = reset.withDerived(StreamSection.POSITION, "", why);
    }
    if (!config.hasDefault("schedule.from") && !config.isSet("schedule.from")) {
      reset = reset.withDerived("schedule.from", 0, why).withDerived("schedule.first", 0, why);
    }
    return reset;
  }

  /**
   * By estimates, a pass over a source leaves a margin out, which a longer run must not. These
   * settings have such sources counted.
   */
  private static Settings counting(RunConfig config, StreamedText text) {
    long end = Math.ceilDiv(config.tokens(), config.model().context());
    if (text.isCounted() || (config.epochs().off() && !text.mixture().needsCount(end))) {
      return Settings.NONE;
    }
    String why = "a whole pass needs the size of every block";
    StreamPosition some = text.mixture().goingOnFrom(StreamPosition.START, 0, end);
    boolean all =
        !config.epochs().off()
            || StreamSection.of(config).weights().isEmpty()
            || IntStream.range(0, some.sources().size()).allMatch(some::needsCount);
    return all
        ? Settings.NONE.withDerived(StreamSection.MODE, "counted", why)
        : Settings.NONE.withDerived(StreamSection.POSITION, some.encode(), why);
  }

  private static boolean allowsEpochs(RunPlan plan) {
    return plan.refusalOf(FeedKind.EPOCHS).isEmpty();
  }

  private static RunConfig byTokens(RunConfig config) {
    return config.with(BY_TOKENS);
  }

  /**
   * Whether it is a copy of a run's own config.conf, which has both epochs and tokens, and the
   * epochs no longer hold.
   */
  private static boolean isChangedCopy(RunConfig config, Datasets opener) {
    long size = config.data().size();
    if (config.epochs().off()
        || config.settings().givenBy("epochs") != Source.BEGUN_RUN
        || size == 0) {
      return false;
    }
    double tokens = config.epochs().of(size) * size;
    double round =
        config.withoutServer()
            ? (double) config.workers().count() * config.localSteps().count()
            : 1;
    // The run has rounded its epochs up to whole steps or rounds, and steps of examples vary.
    double slack = 2 * round * config.model().stepBatch() * config.model().context() + tokens / 50;
    return !allowsEpochs(opener.plan(config)) || Math.abs(config.tokens() - tokens) > slack;
  }

  private static void checkOneLength(RunConfig config) {
    if (!config.epochs().off() && config.isSet("epochs") && config.isSet("tokens")) {
      throw new ConfigException(
          "both epochs and tokens are given (expected one of them: each sets the run's length)");
    }
  }

  /**
   * The settings for the run's length.
   *
   * @param overridden whether tokens have replaced the epochs of a copied run
   */
  private static Settings length(RunPlan plan, Dataset data, boolean overridden) {
    RunConfig config = plan.config();
    long size = Feed.size(config, data);
    boolean counts = allowsEpochs(plan) && Feed.countsEpochs(data);
    // A problem gets new answers each time, and each pass costs many times that over examples.
    Epochs epochs =
        config.rewards().enabled() && config.epochs().automatic() ? new Epochs(1) : config.epochs();
    if (epochs.off()
        && counts
        && data instanceof ExampleDataset
        && config.tokens() / size < Epochs.MOST) {
      // Steps of examples differ in size. Only in a known order do they add up to the tokens.
      return sized(size)
          .withDerived(
              "epochs", (double) config.tokens() / size, "the tokens, as passes over the examples");
    }
    if (epochs.off()) {
      return overridden ? BY_TOKENS : Settings.NONE;
    }
    if (!counts && !config.epochs().automatic() && plan.feed() instanceof FeedKind) {
      throw ConfigException.formatted(
          "estafette.epochs = %s with data of kind %s, whose samples cannot be"
              + " indexed (expected the run's length as --tokens N)",
          config.source().getAnyRef("estafette.epochs"), config.data().kind().name());
    }
    long tokens = size == 0 ? config.tokens() : (long) Math.ceil(epochs.of(size) * size);
    return (counts
            ? passes(config, epochs.of(size), size)
            : sized(size).withDerived("epochs", "off", GOES_BY_TOKENS))
        .withDerived("tokens", tokens, "the epochs, times the size of the data");
  }

  private static Settings sized(long size) {
    return Settings.NONE.withDerived("data.size", size, "the tokens of the training data");
  }

  private static Settings passes(RunConfig config, double epochs, long size) {
    String byDefault =
        config.rewards().enabled()
            ? "each problem is used once"
            : "small data gets more passes than large data";
    String why = config.epochs().automatic() ? byDefault : "the passes that were asked for";
    return sized(size).withDerived("epochs", epochs, why);
  }

  /** A value that stays the same keeps its source. */
  private static Settings changed(RunConfig config, Settings found) {
    return found.filter(s -> !s.value().equals(config.settings().get(s.key()).value()));
  }

  private static Dataset reopened(RunConfig first, Dataset read, RunConfig config, Datasets opener)
      throws UnreadableDataException {
    boolean sameFiles = reading(first).equals(reading(config));
    int context = config.model().context();
    if (read instanceof ExampleDataset packed) {
      Examples examples = packed.examples();
      boolean fit =
          context <= first.model().context()
              && Stream.concat(examples.training().stream(), examples.validation().stream())
                  .allMatch(example -> example.length() <= context);
      return opener.open(config, sameFiles && fit ? packed : null, false);
    }
    boolean same =
        sameFiles
            && context == first.model().context()
            && opener.byEpochs(config) == opener.byEpochs(first);
    if (same) {
      return read;
    }
    StreamedCorpus.close(read);
    return opener.open(config, null, false);
  }

  /** The keys that decide what is read. */
  private static Config reading(RunConfig config) {
    return config
        .source()
        .getConfig("estafette.data")
        .withoutPath("size")
        .withoutPath("pack-tokens");
  }

  /**
   * With the exact tokens of its steps, so that the run ends at exactly 100 %.
   *
   * @param ofTokens whether the length was given in tokens, and not in epochs
   */
  private SettledData counted(boolean ofTokens, Datasets opener) {
    StepBudget budget = new Feed(opener.plan(config), dataset, null).budget();
    Settings exact =
        sized(Feed.size(config, dataset))
            .withDerived(
                "tokens",
                ofTokens ? budget.tokensOfSteps() : budget.tokensOfEpochs(config.epochs().count()),
                "the length of the run, in whole steps");
    return new SettledData(config.with(changed(config, exact)), dataset);
  }
}
