package org.estafette.actor.run;

import com.typesafe.config.Config;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.Epochs;
import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Examples;
import org.estafette.format.data.UnreadableDataException;
import org.jspecify.annotations.Nullable;

/**
 * A run's data, and its configuration with the settings that follow from the data. They are settled
 * once and recorded, so that nodes and a resumed run only read them.
 *
 * @param run null unless a node has brought other data than the run's
 */
record SettledData(RunConfig config, Dataset dataset, @Nullable RunData run) {
  SettledData(RunConfig config, Dataset dataset) {
    this(config, dataset, null);
  }

  /** Opens the data of a configuration. */
  @FunctionalInterface
  interface Opener {
    /**
     * @param read if not null, its examples are packed anew, which saves reading them again
     */
    Dataset open(RunConfig config, @Nullable ExampleDataset read) throws UnreadableDataException;
  }

  /**
   * Opens the data of a run that has recorded its settings.
   *
   * @throws ConfigException if the examples are not those on which the run's epochs were counted
   */
  static SettledData recorded(RunConfig config, Opener opener, Consumer<String> notices)
      throws UnreadableDataException {
    Dataset dataset = opener.open(config, null);
    long size = ConfiguredBatches.size(config, dataset);
    if (EpochRules.apply(config) && size != config.data().size()) {
      String difference =
          String.format(
              Locale.ROOT,
              "the training data has %,d tokens (expected %,d, as when the run began): to take"
                  + " each sample once, a run by epochs needs the same data on every node",
              size,
              config.data().size());
      if (dataset instanceof ExampleDataset) {
        throw new ConfigException(difference);
      }
      notices.accept("caution   " + difference);
    }
    return new SettledData(config, dataset);
  }

  /**
   * The data that a node has brought.
   *
   * @throws ConfigException if it needs another loss than the run's
   */
  static SettledData own(RunConfig config, Dataset dataset, RunData run, Consumer<String> notices) {
    if (ConfiguredLoss.isPreferences(dataset) != run.preferences()) {
      throw new ConfigException(
          run.preferences()
              ? "this node's data is not preferences (expected records with the fields chosen and"
                  + " rejected, as the run has)"
              : "this node's data is preferences (expected chats or text, as the run has)");
    }
    if (EpochRules.apply(config)) {
      notices.accept(
          "  caution   the run goes by epochs, so each step on this node's data takes the place of"
              + " one on the run's, whose samples are left out");
    }
    return new SettledData(config, dataset, run);
  }

  /**
   * Opens the data of a resumed run by epochs. Its epochs may be only a default, so unless the
   * resume asks for some, a text goes on with every change that a run by tokens allows.
   */
  static SettledData resumed(
      RunConfig before, RunConfig config, Opener opener, Consumer<String> notices)
      throws UnreadableDataException {
    boolean asked = EpochRules.asksForEpochs(before, config);
    if (asked) {
      checkOneLength(config);
    }
    Optional<String> conflict = EpochRules.conflict(config);
    if (conflict.isPresent()) {
      if (asked) {
        throw EpochRules.refusal(config, conflict.get());
      }
      notices.accept(EpochRules.RESUME_CAUTION + conflict.get() + "; the run goes on by tokens");
      RunConfig byTokens = byTokens(config);
      return new SettledData(byTokens, opener.open(byTokens, null));
    }
    Dataset dataset = opener.open(config, null);
    long size = ConfiguredBatches.size(config, dataset);
    Optional<String> change = EpochRules.changeOfSteps(before, config, size);
    if (change.isPresent() && (asked || dataset instanceof ExampleDataset)) {
      throw new ConfigException(
          "--resume with "
              + change.get()
              + " (expected no change): a run by epochs would repeat some samples and leave out"
              + " others; to change it, start a new run from the checkpoint with --model");
    }
    if (change.isPresent()) {
      notices.accept(
          EpochRules.RESUME_CAUTION + change.get() + ": some samples are repeated or left out");
    }
    double epochs = asked ? config.epochs().of(size) : before.epochs().count();
    Map<String, String> kept =
        Map.of("epochs", String.valueOf(epochs), "data.size", String.valueOf(size));
    SettledData data = new SettledData(ConfigReader.with(config, kept), dataset);
    return asked ? data.counted(false) : data;
  }

  /** Opens the data of a new run, and settles what follows from it. */
  static SettledData fresh(
      RunConfig given, ConfigSource source, Opener opener, Consumer<String> notices)
      throws UnreadableDataException {
    checkOneLength(given);
    boolean overridden = !given.epochs().off() && given.typed("tokens");
    if (!overridden && isChangedCopy(given)) {
      overridden = true;
      notices.accept(
          "caution   the file's epochs do not fit its tokens or the other settings, so the run goes"
              + " by tokens; to choose epochs, add --epochs N");
    }
    RunConfig first = overridden ? byTokens(given) : given;
    EpochRules.check(first);
    Map<String, String> settled = new LinkedHashMap<>(TableSettings.of(first, notices));
    first = settled.isEmpty() ? first : ConfigReader.with(first, settled);
    Dataset read = opener.open(first, null);
    settled.putAll(length(first, read, overridden));
    RunConfig config = source.read(first, read, settled);
    SettledData data = new SettledData(config, reopened(first, read, config, opener));
    return EpochRules.apply(config) ? data.counted(first.epochs().off()) : data;
  }

  private static RunConfig byTokens(RunConfig config) {
    return ConfigReader.with(config, Map.of("epochs", "off", "data.size", "0"));
  }

  /**
   * Whether it is a copy of a run's own config.conf, which has both epochs and tokens, and the
   * epochs no longer hold.
   */
  private static boolean isChangedCopy(RunConfig config) {
    long size = config.data().size();
    if (config.epochs().off() || config.typed("epochs") || size == 0) {
      return false;
    }
    double tokens = config.epochs().of(size) * size;
    double round =
        config.withoutServer()
            ? (double) config.workers().count() * config.localSteps().count()
            : 1;
    // The run has rounded its epochs up to whole steps or rounds, and steps of examples vary.
    double slack = 2 * round * config.model().stepBatch() * config.model().context() + tokens / 50;
    return !EpochRules.allow(config) || Math.abs(config.tokens() - tokens) > slack;
  }

  private static void checkOneLength(RunConfig config) {
    boolean epochs = !config.epochs().off() && config.typed("epochs");
    // A run's own config.conf has both, and the size with which one was turned into the other.
    boolean inFile =
        !config.epochs().off()
            && !epochs
            && !config.typed("tokens")
            && config.data().size() == 0
            && !ConfigReader.isDefault(config, "tokens");
    if ((epochs && config.typed("tokens")) || inFile) {
      throw new ConfigException(
          "both epochs and tokens are given (expected one of them: each sets the run's length)");
    }
  }

  /**
   * The settings for the run's length.
   *
   * @param overridden whether tokens have replaced the epochs of a file
   */
  private static Map<String, String> length(RunConfig config, Dataset data, boolean overridden) {
    long size = ConfiguredBatches.size(config, data);
    boolean counts = EpochRules.allow(config) && ConfiguredBatches.countsEpochs(data);
    Epochs epochs = config.epochs();
    if (epochs.off()
        && counts
        && data instanceof ExampleDataset
        && config.tokens() / size < Epochs.MOST) {
      // Steps of examples differ in size. Only in a known order do they add up to the tokens.
      return settings(String.valueOf((double) config.tokens() / size), size, config.tokens());
    }
    if (epochs.off()) {
      return overridden ? settings("off", 0, config.tokens()) : Map.of();
    }
    if (!counts && !epochs.automatic() && !config.paths().enabled()) {
      throw EpochRules.refusal(
          config,
          "data of kind " + config.data().kind().name() + ", whose samples have no numbers");
    }
    long tokens = size == 0 ? config.tokens() : (long) Math.ceil(epochs.of(size) * size);
    return settings(counts ? String.valueOf(epochs.of(size)) : "off", size, tokens);
  }

  private static Map<String, String> settings(String epochs, long size, long tokens) {
    return Map.of(
        "epochs", epochs, "data.size", String.valueOf(size), "tokens", String.valueOf(tokens));
  }

  private static Dataset reopened(RunConfig first, Dataset read, RunConfig config, Opener opener)
      throws UnreadableDataException {
    boolean sameFiles = reading(first).equals(reading(config));
    int context = config.model().context();
    if (read instanceof ExampleDataset packed) {
      Examples examples = packed.examples();
      boolean fit =
          context <= first.model().context()
              && Stream.concat(examples.training().stream(), examples.validation().stream())
                  .allMatch(example -> example.length() <= context);
      return opener.open(config, sameFiles && fit ? packed : null);
    }
    boolean same =
        sameFiles
            && context == first.model().context()
            && EpochRules.apply(config) == EpochRules.apply(first);
    return same ? read : opener.open(config, null);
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
  private SettledData counted(boolean ofTokens) {
    StepBudget budget = new StepBudget(config, dataset, new ConfiguredBatches(config, dataset));
    Map<String, String> exact =
        settings(
            String.valueOf(config.epochs().count()),
            ConfiguredBatches.size(config, dataset),
            ofTokens ? budget.tokensOfSteps() : budget.tokensOfEpochs(config.epochs().count()));
    return new SettledData(ConfigReader.with(config, exact), dataset);
  }
}
