package org.estafette.actor.run;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.MethodChoice;
import org.estafette.actor.config.MethodKind;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.UserClasses;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.data.ChosenSamples;
import org.estafette.algorithm.data.CountedEpochs;
import org.estafette.algorithm.data.Curriculum;
import org.estafette.algorithm.data.DataOrder;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.IndexedDataset;
import org.estafette.algorithm.data.OrderedBatches;
import org.estafette.algorithm.data.ShuffledOrder;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.stage.ChainTrainer;
import org.estafette.algorithm.train.CurriculumBatches;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.memory.Footprint;
import org.estafette.memory.Layout;
import org.jspecify.annotations.Nullable;

/** A dataset with the configured order and transform: what the workers train on. */
final class ConfiguredBatches {
  private final RunConfig config;
  private final Dataset dataset;
  private final boolean own;
  private final Supplier<DataTransform> transforms;
  private final @Nullable Curriculum curriculum;

  /** Null if the dataset draws its batches in its own way. */
  private final @Nullable CountedEpochs counted;

  /**
   * @throws ConfigException if the dataset would ignore the order
   */
  ConfiguredBatches(RunConfig config, Dataset dataset) {
    this(config, dataset, false);
  }

  /**
   * @param own whether the data is this node's own, with a shard for each of its workers
   */
  ConfiguredBatches(RunConfig config, Dataset dataset, boolean own) {
    this.own = own && !config.paths().enabled(); // A round names its path, whoever has the data.
    this.config = config;
    this.dataset = dataset;
    DataOrder order = order(config);
    this.curriculum = order instanceof Curriculum chosen ? chosen : null;
    checkProgram(config);
    if (curriculum != null && ChosenSamples.of(dataset).isEmpty()) {
      throw ignored(config, "data.order", "whose samples have no numbers (expected shuffled)");
    }
    boolean arranged = !(order instanceof ShuffledOrder) && curriculum == null;
    if (arranged && !countsEpochs(dataset)) {
      throw ignored(config, "data.order", "whose samples have no numbers (expected shuffled)");
    }
    if (order.comparesLengths() && dataset instanceof IndexedDataset) {
      throw ignored(config, "data.order", "whose samples are equally long (expected chats)");
    }
    MethodChoice choice = config.data().transform();
    this.transforms =
        MethodKind.TRANSFORM.make(
            choice,
            provider ->
                provider.forWorkers(dataset, MethodKind.TRANSFORM.values(choice, provider)));
    transform(); // A transform that does not suit the data is refused before anything is started.
    if (dataset instanceof CountedEpochs epochs) {
      this.counted = epochs;
    } else if (dataset instanceof IndexedDataset indexed && (arranged || shared())) {
      this.counted = new OrderedBatches(indexed, order, config.seed());
    } else {
      this.counted = null;
    }
  }

  /**
   * @throws ConfigException if a user's program would ignore how the run chooses or changes samples
   */
  static void checkProgram(RunConfig config) {
    if (config.model().external() && order(config) instanceof Curriculum) {
      throw ignored(config, "data.order", "which your program reads itself (expected shuffled)");
    }
    if (config.model().external() && !ConfigReader.isDefault(config, "data.transform")) {
      throw ignored(config, "data.transform", "which your program reads itself (expected none)");
    }
  }

  private static ConfigException ignored(RunConfig config, String key, String why) {
    return new ConfigException(
        String.format(
            Locale.ROOT,
            "estafette.%s = %s with data of kind %s, %s",
            key,
            config.source().getString("estafette." + key),
            config.data().kind().name(),
            why));
  }

  static boolean countsEpochs(Dataset dataset) {
    return dataset instanceof CountedEpochs || dataset instanceof IndexedDataset;
  }

  /** The tokens or rows of the training data; 0 if only the user's program knows. */
  static long size(RunConfig config, Dataset dataset) {
    return config.data().kind().name().equals(ProcessModel.KIND)
        ? 0
        : IntStream.range(0, dataset.shards()).mapToLong(dataset::shardTokens).sum();
  }

  static DataOrder order(RunConfig config) {
    MethodChoice choice = config.data().order();
    return MethodKind.ORDER.make(
        choice, provider -> provider.create(MethodKind.ORDER.values(choice, provider)));
  }

  private DataTransform transform() {
    return ofTransform(transforms);
  }

  private <T> T ofTransform(Supplier<T> call) {
    return UserClasses.call(MethodKind.TRANSFORM.key(), config.data().transform().name(), call);
  }

  /**
   * @throws ConfigException if the transform cannot work with such a model
   */
  void checkTransform(Supplier<Model> models) {
    if (!ConfigReader.isDefault(config, "data.transform")) {
      try (Model model = models.get()) {
        DataTransform transform = transform();
        ofTransform(() -> {
          transform.check(model);
          return transform;
        });
      }
    }
  }

  /** Whether the workers share the dataset's only shard, and take each of its steps once. */
  boolean shared() {
    return EpochRules.apply(config);
  }

  /** The batches, if they go through the data in epochs. */
  Optional<CountedEpochs> counted() {
    return Optional.ofNullable(counted);
  }

  /** The shards that rounds can name. Without a server to share one, each worker has its own. */
  int shards() {
    return shared() && config.withoutServer() ? config.workers().count() : dataset.shards();
  }

  /**
   * Makes a trainer train on these batches.
   *
   * @param index of its worker at this node
   * @param budget local steps of the whole run
   */
  void feed(DeviceTrainer trainer, int index, long budget) {
    BatchSource source = source(index);
    if (curriculum != null) {
      source =
          new CurriculumBatches(
              curriculum,
              dataset,
              source,
              shard -> own ? index % dataset.shards() : shared() ? 0 : shard,
              config.model().stepBatch(),
              ConfiguredMethods.scheduleSteps(config, budget),
              config.seed());
    }
    trainer.trainOn(source, transform(), config.seed());
  }

  /** What a worker holds for the order, beside its trainer. */
  Footprint footprint(Layout layout) {
    return curriculum != null && curriculum.scoring().keepsLocalModel()
        ? Footprint.of(
            WorkerFootprint.HOLDER,
            "local model of the curriculum",
            Footprint.Place.DEVICE,
            Float.BYTES * layout.length())
        : Footprint.NONE;
  }

  /**
   * The same for a chain.
   *
   * @param sequences of its batches, to which the examples of a step are dealt out
   */
  void feed(ChainTrainer trainer, int index, int sequences) {
    int step = config.model().stepBatch();
    BatchSource source =
        sequences == step
            ? source(index)
            : new DealtExamples(source(index), (Batch.Tokens) dataset.newBatch(step));
    trainer.trainOn(source, transform(), config.seed());
  }

  private BatchSource source(int index) {
    BatchSource source = counted != null ? counted : dataset::fill;
    BatchSource local = (batch, _, step) -> source.fill(batch, index % dataset.shards(), step);
    return own ? local : shared() ? source.dealtTo(shards()) : source;
  }
}
