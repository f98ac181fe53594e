package org.estafette.training.feed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.estafette.algorithm.data.Batching;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.data.Partition;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.Reading;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.plan.Capability;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.plan.SharedModelKind;
import org.jspecify.annotations.Nullable;

/** Opens the data of a configuration. The facts go into the plan, which decides on the shards. */
public record Datasets(Facts facts, ReadProgress progress, Consumer<Notice> notices) {
  /** Opens only the data, to look at it. */
  public static Dataset open(RunConfig config, ReadProgress progress, Consumer<Notice> notices)
      throws UnreadableDataException {
    return new Datasets(Facts.NONE, progress, notices).open(config, null, false);
  }

  /** A copy that gives no notices. */
  public Datasets quiet() {
    return new Datasets(facts, progress, _ -> {});
  }

  /** For a look at the data of a run, before it is divided into shards. */
  public static DatasetRequest request(
      RunConfig config, boolean measuring, ReadProgress progress, Consumer<Notice> notices) {
    DataSection data = config.data();
    return new DatasetRequest(
        Map.of("path", data.path()),
        1,
        config.model().context(),
        config.seed(),
        new Partition.Iid(),
        MethodKind.DATA.values(data.kind(), MethodKind.DATA.provider(data.kind())),
        progress,
        Notices.fromLines(notices),
        measuring,
        config.output().runFolder(),
        Batching.DEFAULT);
  }

  /** The plan of a configuration whose epochs may still give way. */
  public RunPlan plan(RunConfig config) {
    return Planner.plan(config, facts.with(Circumstance.OPEN_LENGTH, true));
  }

  /** Whether the workers share one shard, and take each of its steps once. */
  boolean byEpochs(RunConfig config) {
    return !config.epochs().off()
        && Planner.feed(config, facts.with(Circumstance.OPEN_LENGTH, true)) == FeedKind.EPOCHS;
  }

  /**
   * Whether the workers of a run by tokens share one shard too. With {@code least-visited} they are
   * to see all of a text evenly, and shards that are alike would only make them repeat samples.
   */
  public static boolean sharesText(RunConfig config) {
    return config.data().isText()
        && !config.data().reading().contains(Reading.WHOLE_DOCUMENTS)
        && config.shards().choice().name().equals("least-visited")
        && config.hasDefault("shards.count")
        && config.hasDefault("data.partition")
        && config.hasDefault("data.order")
        && !config.schedule().perShard()
        && ExchangeKind.of(config).offers(Capability.NO_SUBSERVERS);
  }

  /**
   * @param read if not null, its examples are packed anew, which saves reading them again
   * @param validationOnly whether all data is for validation
   */
  public Dataset open(RunConfig config, @Nullable ExampleDataset read, boolean validationOnly)
      throws UnreadableDataException {
    boolean shared = byEpochs(config) || sharesText(config) || StreamSection.of(config).enabled();
    return open(config, shared ? 1 : config.shards().count(), read, validationOnly);
  }

  Dataset open(RunConfig config, int shards, @Nullable ExampleDataset read, boolean validationOnly)
      throws UnreadableDataException {
    return open(
        config,
        shards,
        validationOnly,
        (provider, request) ->
            read == null
                ? provider.open(request)
                : new ExampleDataset(read.examples(), read.tokenizer(), request));
  }

  /** Opens the streamed text of a run on a node that joins it. */
  Dataset join(RunConfig config, StreamedCorpus.Coordinator coordinator)
      throws UnreadableDataException {
    return open(
        config,
        1,
        false,
        (_, request) -> {
          try {
            return StreamedCorpus.join(request, coordinator);
          } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
          }
        });
  }

  private Dataset open(
      RunConfig config,
      int shards,
      boolean validationOnly,
      BiFunction<DatasetProvider, DatasetRequest, Dataset> opener)
      throws UnreadableDataException {
    DataSection data = config.data();
    Map<String, String> options = new TreeMap<>(data.kind().options());
    if (!data.path().isEmpty()) {
      options.putIfAbsent("path", data.path());
    }
    try {
      return MethodKind.DATA.make(
          data.kind(),
          provider ->
              opener.apply(
                  provider,
                  new DatasetRequest(
                      options,
                      !SharedModelKind.of(config).offers(Capability.SINGLE_MODEL)
                          ? 1
                          : shards, // The extension of a composite model divides it.
                      config.model().context(),
                      config.seed(),
                      ConfiguredMethods.partition(config),
                      MethodKind.DATA.values(data.kind(), provider),
                      progress,
                      Notices.fromLines(notices),
                      validationOnly,
                      config.output().runFolder(),
                      new Batching(ConfiguredMethods.order(config), data.packTokens()))));
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof UnreadableDataException unreadable) {
        throw unreadable;
      }
      throw e;
    }
  }
}
