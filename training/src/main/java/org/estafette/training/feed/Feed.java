package org.estafette.training.feed;

import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.ChosenSamples;
import org.estafette.algorithm.data.CountedEpochs;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.data.DataOrder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.IndexedDataset;
import org.estafette.algorithm.data.OrderedBatches;
import org.estafette.algorithm.data.SampleBatches;
import org.estafette.algorithm.data.ShuffledOrder;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.data.TokenDataset;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.train.CurriculumBatches;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of a node train on, whichever engine they have: the data in the configured
 * order, its transform, and the number of steps.
 */
public final class Feed {
  private final Choice kind;
  private final RunConfig config;
  private final Dataset dataset;
  private final boolean ownData;
  private final boolean own;

  /** Whether workers without a server take the steps of the only shard in turn. */
  private final boolean inTurns;

  private final boolean queued;
  private final boolean assigned;
  private final StepBudget budget;
  private final Supplier<DataTransform> transforms;
  private final @Nullable Curriculum curriculum;

  /** Null if the dataset draws its batches in its own way. */
  private final @Nullable CountedEpochs counted;

  /**
   * @param run null unless the data is this node's own, with a shard for each of its workers
   * @throws ConfigException if the dataset would ignore the order
   */
  public Feed(RunPlan plan, Dataset dataset, @Nullable RunData run) {
    this.kind = plan.feed();
    this.ownData = run != null;
    this.own = ownData && kind instanceof FeedKind; // An extension's rounds name their shards.
    this.config = plan.config();
    this.dataset = dataset;
    this.queued = queues(plan);
    this.assigned = run == null ? shared() : shared() || run.shared();
    this.inTurns =
        config.withoutServer() && assigned && !queued && !(dataset instanceof StreamedText);
    DataOrder order = ConfiguredMethods.order(config);
    this.curriculum = order instanceof Curriculum chosen ? chosen : null;

    boolean arranged = !(order instanceof ShuffledOrder) && curriculum == null;
    if ((curriculum != null && ChosenSamples.of(dataset).isEmpty())
        || (arranged && !countsEpochs(dataset))) {
      throw ignoredOrder(config, "whose samples cannot be indexed (expected shuffled)");
    }
    if (order.comparesLengths() && dataset instanceof IndexedDataset) {
      throw ignoredOrder(config, "whose samples are equally long (expected chats)");
    }
    this.transforms =
        MethodKind.TRANSFORM.create(
            config.data().transform(), (provider, values) -> provider.forWorkers(dataset, values));
    transform(); // A transform that does not suit the data is refused before anything is started.
    if (dataset instanceof CountedEpochs epochs) {
      this.counted = epochs;
    } else if (dataset instanceof IndexedDataset indexed && (arranged || byEpochs())) {
      this.counted = new OrderedBatches(indexed, order, config.seed());
    } else {
      this.counted = null;
    }
    this.budget =
        run == null
            ? new StepBudget(config, dataset, byEpochs() ? counted : null, divisible(), queued)
            : new StepBudget(config, run);
  }

  private static ConfigException ignoredOrder(RunConfig config, String why) {
    return ConfigException.formatted(
        "estafette.data.order = %s with data of kind %s, %s",
        config.text("data.order"), config.data().kind().name(), why);
  }

  static boolean countsEpochs(Dataset dataset) {
    return dataset instanceof CountedEpochs || dataset instanceof IndexedDataset;
  }

  /** The tokens or rows of the training data; 0 if only the user's program knows. */
  public static long size(RunConfig config, Dataset dataset) {
    return config.data().kind().name().equals(ProcessModel.KIND)
        ? 0
        : IntStream.range(0, dataset.shards()).mapToLong(dataset::shardTokens).sum();
  }

  /**
   * The most tokens of a sequence that are no padding. Small steps of chats leave much of the
   * context empty, unless a transform fills it.
   */
  public int filledLength(int context) {
    return dataset instanceof ExampleDataset examples && !hasTransform()
        ? Math.min(context, examples.filledLength())
        : context;
  }

  /** The most tokens that attend to each other. */
  public int longestExample(int context) {
    return dataset instanceof ExampleDataset examples && !hasTransform()
        ? Math.clamp(examples.longest(), 1, context)
        : context;
  }

  private boolean hasTransform() {
    return !config.hasDefault("data.transform");
  }

  /** A new transform for one trainer. */
  public DataTransform transform() {
    return ofTransform(transforms);
  }

  private <T> T ofTransform(Supplier<T> call) {
    return UserClasses.call(MethodKind.TRANSFORM.key(), config.data().transform().name(), call);
  }

  /** Refuses a model with which the transform cannot work. */
  public void checkTransform(Supplier<Model> models) {
    if (hasTransform()) {
      try (Model model = models.get()) {
        DataTransform transform = transform();
        ofTransform(() -> {
          transform.check(model);
          return transform;
        });
      }
    }
  }

  /** Whether the workers share the dataset's only shard, and take each of its samples once. */
  public boolean shared() {
    return byEpochs() || streams() || queued;
  }

  /**
   * Whether the coordinator assigns this node's steps. It does if the run's data is {@link
   * #shared}, even if the node has data of its own.
   */
  public boolean assigned() {
    return assigned;
  }

  /** Whether the workers are users' scripts, which take their batches from one queue. */
  public boolean queued() {
    return queued;
  }

  private static boolean queues(RunPlan plan) {
    return plan.feed() == FeedKind.PROGRAMS_OWN
        && plan.config().shards().queue()
        && plan.config().server().outer().byAgreement();
  }

  /** How the workers divide a shard that is {@link #shared}. */
  public ShardChoice sharing() {
    if (queued) {
      return LoopLedger.CHOICE;
    }
    int batch = config.model().stepBatch();
    return dataset instanceof StreamedText text
        ? new ShardChoice.InStretches(
            text.mixture().stepsOfLongestPass(batch),
            text.mixture().endsOfPasses(batch),
            text.mixture().entries(batch))
        : new ShardChoice.Shared();
  }

  private boolean byEpochs() {
    return kind == FeedKind.EPOCHS;
  }

  /**
   * Whether a run by tokens goes through one shard of text in passes, so that its workers can take
   * each sample once.
   */
  public boolean streams() {
    return kind == FeedKind.SHARDS && !own && streams(config, dataset);
  }

  static boolean streams(RunConfig config, Dataset dataset) {
    return dataset instanceof StreamedText
        || (dataset instanceof TokenDataset text
            && text.goesInPasses()
            && text.shards() == 1
            && config.hasDefault("data.order")
            && !config.schedule().perShard());
  }

  /** The shards that rounds can name. */
  public int shards() {
    return inTurns ? config.workers().count() : dataset.shards();
  }

  private BatchSource source(int index) {
    BatchSource source = counted != null ? counted : dataset::fill;
    return (batch, shard, step) ->
        source.fill(batch, shardOfData(index, shard), stepOfData(shard, step));
  }

  private int shardOfData(int index, int shard) {
    return own ? index % dataset.shards() : byEpochs() || inTurns ? 0 : shard;
  }

  /** The workers take the steps of a shared shard in turn. */
  private long stepOfData(int shard, long step) {
    return !own && inTurns ? step * config.workers().count() + shard : step;
  }

  /**
   * The numbers of the examples in a step of that worker, from {@code from} to just before {@code
   * to}, for data that consists of examples.
   */
  public int[] examples(int index, int shard, long step, int from, int to) {
    ExampleDataset data = (ExampleDataset) dataset;
    int batch = config.model().stepBatch();
    return data.samples(shardOfData(index, shard), stepOfData(shard, step), batch, from, to);
  }

  /** The number of tokens of such an example. */
  public int tokensOf(int example) {
    return ((ExampleDataset) dataset).examples().training().get(example).length();
  }

  public RunConfig config() {
    return config;
  }

  /** The data, which all workers of the node share. */
  public Dataset dataset() {
    return dataset;
  }

  /** Whether this node trains on data of its own, and not on the run's. */
  public boolean ownData() {
    return ownData;
  }

  /**
   * Whether the data can be dealt in samples, and not only in whole steps. A curriculum and a
   * transform work on whole batches, and nobody else knows the samples of a program, of an
   * extension's feed or of a node's own data.
   */
  public boolean divisible() {
    return (kind == FeedKind.SHARDS || kind == FeedKind.EPOCHS)
        && !ownData
        && curriculum == null
        && !hasTransform();
  }

  /** The length of the run in local steps. */
  public StepBudget budget() {
    return budget;
  }

  /**
   * The batches of a worker. Without a curriculum, they are {@link SampleBatches}, so a batch may
   * be smaller than a whole step and begin at any sample.
   *
   * @param index of the worker at this node
   */
  public BatchSource batches(int index) {
    return curriculum == null
        ? new SampleBatches(source(index), dataset, config.model().stepBatch())
        : new CurriculumBatches(
            curriculum,
            dataset,
            source(index),
            shard -> shardOfData(index, shard),
            config.model().stepBatch(),
            ConfiguredMethods.scheduleSteps(config, budget.steps()),
            config.seed());
  }

  /** Whether a worker keeps a copy of its model, by which the order of the batches is chosen. */
  public boolean keepsLocalModel() {
    return curriculum != null && curriculum.scoring().keepsLocalModel();
  }

  /**
   * The step of its shard with which a worker begins in a run by tokens without a server. One that
   * joins after all shards are taken shares one. It begins where the shard's owner would end, or
   * the two would train on the same batches.
   */
  public long firstStepOfPeer(int slot) {
    return kind == FeedKind.PROGRAMS_OWN
        ? 0
        : (slot / shards()) * Math.ceilDiv(budget.steps(), shards());
  }

  /** Whether the data is pairs of a chosen and a rejected answer. */
  public static boolean isPreferences(Dataset dataset) {
    return dataset instanceof ExampleDataset examples && examples.examples().paired();
  }
}
