package org.estafette.training.feed;

import java.util.Objects;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedEpochs;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.data.TextDataset;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.server.ServerState;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Epochs;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Source;
import org.estafette.training.plan.ProtectionKind;
import org.jspecify.annotations.Nullable;

/**
 * The length of a run in local steps. Users give it in tokens; if external processes read the data,
 * the tokens of a step are only known from their reports. Thread-safe.
 */
public final class StepBudget {
  /** A run with more workers than this is assumed to have them on several machines. */
  private static final int LOCAL_WORKERS = 32;

  /** About the least that a sampled answer takes, with its text and its probabilities. */
  private static final long INTS_OF_ANSWER = 64;

  /** A step on fewer problems with rewards too often has nothing to learn. */
  private static final int FEWEST_PROBLEMS = 2;

  private final long tokens;
  private final boolean tokensGiven;
  private final boolean measuresTokens;
  private final int batchSize;

  /** Whether a slow worker may take a part of a batch. */
  private final boolean divisible;

  /**
   * Whether machines that join divide the batch that was chosen for one machine. With rewards, a
   * larger batch would teach little more in a step.
   */
  private final boolean sharesBatch;

  /** Whether batches may have been cut before the run was resumed with other settings. */
  private final boolean mayHaveCut;

  /** The steps that all workers share; null if each has a shard of its own. */
  private final @Nullable CountedEpochs shared;

  /** Whether batches have padding, whose tokens don't count. */
  private final boolean padded;

  /** Tokens of an epoch of shared steps. */
  private final long size;

  /** The steps of {@link #tokens} if they are shared; finding them takes a pass over the data. */
  private final long sharedSteps;

  /** If external processes read the data, 1 until their first report. */
  private volatile double tokensPerStep;

  private final boolean queued;

  /** Whether the scripts' own loops end the run, and its tokens don't. */
  private volatile boolean endedByScripts;

  /**
   * @param shared the steps that all workers share; null if each has a shard of its own
   * @param bySamples see {@link Feed#divisible}
   */
  StepBudget(
      RunConfig config,
      Dataset dataset,
      @Nullable CountedEpochs shared,
      boolean bySamples,
      boolean queued) {
    this.queued = queued;
    this.tokensGiven = areGiven(config);
    this.tokens = config.tokens();
    this.measuresTokens = config.data().kind().name().equals(ProcessModel.KIND);
    this.batchSize = config.model().stepBatch();
    this.shared = shared;

    this.padded = dataset instanceof ExampleDataset;
    boolean windows =
        shared == null
            && (dataset instanceof TextDataset
                || dataset instanceof TokenDataset
                || dataset instanceof StreamedText);
    this.mayHaveCut = windows && config.tuned();
    // On a shard of its own, the rest of a cut batch is lost, which only windows can afford.
    this.divisible =
        bySamples
            && (shared != null || windows)
            && config.server().outer().byAgreement()
            && batchSize > 1;
    this.sharesBatch =
        divisible
            && config.rewards().enabled()
            && config.workers().count() == 1
            && config.settings().givenBy("model.batch") == Source.RULE;
    this.size = shared == null ? 0 : Feed.size(config, dataset);
    if (!measuresTokens) {
      checkSize(config, dataset.newBatch(1));
    }
    // An underestimate is corrected later; an overestimate could end the run before that.
    this.tokensPerStep = measuresTokens ? 1 : meanTokens(dataset);
    this.sharedSteps = shared == null ? 0 : countSteps(shared, tokens);
  }

  /** On a node with data of its own, whose steps may be of another size than the run's. */
  StepBudget(RunConfig config, RunData run) {
    this.tokens = config.tokens();
    this.measuresTokens = false;
    this.queued = false;
    this.tokensGiven = areGiven(config);
    this.batchSize = config.model().stepBatch();
    this.shared = null;

    this.padded = true;
    this.divisible = false;
    this.sharesBatch = false;
    this.mayHaveCut = false;
    this.size = 0;
    this.tokensPerStep = Math.nextUp((double) tokens / run.steps()); // Steps are rounded up.
    this.sharedSteps = 0;
  }

  /** An extension's budget is spent by the planned steps, so its run must keep them. */
  private static boolean areGiven(RunConfig config) {
    return !config.hasDefault("tokens")
        || config.isSet("tokens")
        || ProtectionKind.budget(config).isPresent();
  }

  /** Counting packs every epoch of examples, so an endless run gets an estimate. */
  private long countSteps(CountedEpochs data, long ofTokens) {
    return padded && ofTokens / size > Epochs.MOST
        ? (long) Math.ceil(ofTokens / tokensPerStep)
        : data.stepsOfTokens(0, ofTokens, batchSize);
  }

  /** Batches are arrays in the heap, which the memory plan neither counts nor divides. */
  private static void checkSize(RunConfig config, Batch one) {
    // Each worker has one and the validation two, and the data needs half of the heap.
    int batches = Math.min(config.workers().count(), LOCAL_WORKERS) + 2;
    long room =
        Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 2 / batches / Integer.BYTES);
    int samples = config.model().stepBatch();
    if (one instanceof Batch.Rows row && samples * (row.width() + 1L) > room) {
      throw tooLarge(samples, "rows", row.width(), "values", "model.accumulate");
    }
    if (one instanceof Batch.Tokens && 2L * samples * one.tokens() > room) {
      throw tooLarge(
          samples,
          "sequences",
          one.tokens(),
          "tokens",
          "model.accumulate, or a shorter --context; --batch counts sequences, not tokens");
    }
    int group = config.rewards().group();
    if (config.rewards().enabled() && INTS_OF_ANSWER * samples * group > room) {
      throw tooLarge(samples, "problems", group, "answers", "--group");
    }
  }

  private static ConfigException tooLarge(
      int count, String samples, int each, String parts, String otherRemedy) {
    return ConfigException.formatted(
        "a step of %,d %s with %,d %s each does not fit into memory (expected a much smaller"
            + " --batch or %s)",
        count, samples, each, parts, otherRemedy);
  }

  private double meanTokens(Dataset dataset) {
    if (!(dataset instanceof ExampleDataset packed) || packed.examples().training().isEmpty()) {
      return dataset.newBatch(batchSize).tokens();
    }
    double all = 0;
    long steps = 0;
    for (int shard = 0; shard < packed.shards(); shard++) {
      all += packed.shardTokens(shard);
      steps += packed.stepsOfEpochs(shard, 1, batchSize);
    }
    return all / steps;
  }

  /** The tokens of a run of that many epochs of shared steps. */
  long tokensOfEpochs(double epochs) {
    CountedEpochs data = Objects.requireNonNull(shared);
    return data.tokens(0, data.stepsOfEpochs(0, epochs, batchSize), batchSize);
  }

  /** The tokens of the run's shared steps, which are the fewest that reach its budget. */
  long tokensOfSteps() {
    return Objects.requireNonNull(shared).tokens(0, sharedSteps, batchSize);
  }

  /** Whether all workers go through the data together, in epochs. */
  public boolean byEpochs() {
    return shared != null;
  }

  /** Whether the steps may have a few tokens more or less than the budget. */
  public boolean estimated() {
    return padded && shared == null;
  }

  /** Tokens of the whole run, as configured at its start. */
  public long tokens() {
    return tokens;
  }

  /** Whether somebody has asked for those tokens, so that they are not only the default. */
  public boolean tokensGiven() {
    return tokensGiven;
  }

  /** Local steps of the whole run. */
  public long steps() {
    return steps(tokens);
  }

  /** Local steps of a run of that many tokens. */
  public long steps(long tokens) {
    if (shared != null) {
      return tokens == this.tokens ? sharedSteps : countSteps(shared, tokens);
    }
    return endedByScripts ? Loop.ENDLESS : stepsOfMeanSize(tokens);
  }

  /** The steps that have that many tokens, even if the run goes on beyond them. */
  public long stepsOfMeanSize(long tokens) {
    return Math.max(1, (long) Math.ceil(tokens / tokensPerStep));
  }

  /** Says whether the scripts' own loops end the run, so that its steps have no limit. */
  public void endedByScripts(boolean ended) {
    endedByScripts = ended;
  }

  /**
   * The tokens that count against the budget after these steps. Unless the tokens of a step are
   * measured or counted without padding, a step counts in full even if it had fewer.
   */
  public long spent(long steps, long tokens) {
    return measuresTokens || padded || divisible || mayHaveCut
        ? tokens
        : Math.max(tokens, steps * tokensPerStep());
  }

  /**
   * How many of the budget's steps are done after these, some of which may have been cut.
   *
   * @param samples see {@link ServerState#samples}
   */
  public long wholeSteps(long steps, long tokens, long samples) {
    return batch().samplesIn(steps, tokens, samples) / batch().samples();
  }

  /** The same with the fraction of a batch that is left over. */
  public double batches(long steps, long tokens, long samples) {
    return (double) batch().samplesIn(steps, tokens, samples) / batch().samples();
  }

  /** The samples in a saved model, counted in whole batches. */
  public double batches(ServerState saved) {
    return batches(saved.localSteps(), saved.tokens(), saved.samples());
  }

  /** The samples in which the budget is counted. */
  public BatchSize batch() {
    if (queued) {
      return new BatchSize(Loop.UNITS, 0);
    }
    if (shared != null) {
      return new BatchSize(
          batchSize, 0, sharesBatch ? Math.min(batchSize, FEWEST_PROBLEMS) : batchSize);
    }
    int parts = divisible ? batchSize : 1;
    return divisible || mayHaveCut
        ? new BatchSize(parts, tokensPerStep() / parts)
        : BatchSize.INDIVISIBLE;
  }

  /** Tokens of one local step. */
  public int tokensPerStep() {
    return (int) Math.max(1, Math.round(tokensPerStep));
  }

  /** Whether only the external processes know how many tokens a step has. */
  public boolean measuresTokens() {
    return measuresTokens;
  }

  /** Updates the tokens per whole step, which convert the budget and the schedule to steps. */
  public void measured(double steps, long tokens) {
    if (measuresTokens && steps > 0 && tokens > 0) {
      tokensPerStep = tokens / steps;
    }
  }
}
