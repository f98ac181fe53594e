package org.estafette.training.validation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.model.Core;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathScores;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.device.Cancellation;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.EngineWithCore;
import org.jspecify.annotations.Nullable;

/**
 * Scores parameters on validation batches, with a model of its own. It is used by one thread at a
 * time, but any may {@link #cancel}.
 */
final class BatchScorer implements AutoCloseable {
  private final Engine engine;
  private final Supplier<Scorer> scorers;
  private final Dataset dataset;
  private final HeldOutBatches batches;
  private final LossConditions conditions;
  private @Nullable Scorer own;
  private @Nullable Scorer ofCore;
  private @Nullable Float32Vector coreParameters;
  private final int samplePath;

  /** The path that is loaded, if the model has paths. */
  private @Nullable Float32Vector assembled;

  private volatile boolean cancelled;

  /**
   * @param samplePath the path that writes samples
   */
  BatchScorer(
      Engine engine,
      Supplier<Scorer> scorers,
      Dataset dataset,
      HeldOutBatches batches,
      LossConditions conditions,
      int samplePath) {
    this.samplePath = samplePath;
    this.engine = engine;
    this.scorers = scorers;
    this.dataset = dataset;
    this.batches = batches;
    this.conditions = conditions;
  }

  /** Its model with these parameters, which must not change while it is used. */
  Scorer load(FlatVector parameters) {
    checkCancelled();
    Scorer validator = own;
    if (validator == null) {
      validator = scorers.get();
      own = validator;
    }
    validator.load((Float32Vector) parameters);
    return validator;
  }

  /**
   * Adds the scores that {@code known} lacks of the first {@code count} batches.
   *
   * @param first runs before it scores
   */
  List<BatchScore> extend(List<BatchScore> known, FlatVector parameters, int count, Job first) {
    Scorer loaded = load(parameters);
    first.with(loaded);
    return extend(known, loaded, count);
  }

  /** The score of the model's core on the first {@code count} batches; empty if it has no core. */
  Map<String, Double> scoreOfCore(ModelAt model, int count) {
    if (!(engine instanceof EngineWithCore withCore)) {
      return Map.of();
    }
    Core core = withCore.slices();
    checkCancelled();
    if (ofCore == null || coreParameters == null) {
      ofCore = withCore.newCoreScorer();
      coreParameters = Float32Vector.allocate(core.layout().length());
    }
    core.gather(model.dense(), coreParameters);
    ofCore.load(coreParameters);
    Score score = BatchScore.mean(extend(List.of(), ofCore, count), count);
    return score.classifies()
        ? Map.of("core_loss", score.loss(), "core_accuracy", score.accuracy())
        : Map.of("core_loss", score.loss());
  }

  private List<BatchScore> extend(List<BatchScore> known, Scorer loaded, int count) {
    List<BatchScore> scores = new ArrayList<>(known);
    for (int i = known.size(); i < count; i++) {
      checkCancelled();
      Measurement m = loaded.measureBatch(i);
      scores.add(conditions.score(i, m));
    }
    return scores;
  }

  /** The same for a model that may have paths, each of which scores its own samples. */
  List<BatchScore> extend(List<BatchScore> known, ModelAt model, int count, Job first) {
    Modules modules = model.modules();
    if (modules == null) {
      return extend(known, model.dense(), count, first);
    }
    Scorer loaded = load(modules, samplePath);
    first.with(loaded);
    PathScores measured =
        PathScores.measure(
            loaded,
            (RoutedValidation) dataset,
            (Batch.Tokens) batches.newBatch(),
            modules.plan().shape().paths(),
            path -> load(modules, path),
            known.size(),
            count);
    List<BatchScore> scores = new ArrayList<>(known);
    for (Measurement m : measured.ofBatches()) {
      scores.add(conditions.score(scores.size(), m));
    }
    return scores;
  }

  private Scorer load(Modules modules, int path) {
    if (assembled == null) {
      assembled = Float32Vector.allocate(modules.plan().path().length());
    }
    modules.readPath(path, assembled);
    return load(assembled);
  }

  /** Long work with these parameters, which {@link #cancel} ends early. */
  <T> T with(FlatVector parameters, Function<Scorer, T> work) {
    return Cancellation.call(() -> cancelled, () -> work.apply(load(parameters)));
  }

  /** See {@link Scorer#measuredCopy}; for the parameters that were loaded last. */
  boolean measuredCopy() {
    return own != null && own.measuredCopy();
  }

  /** Whether each batch comes from one of several sources. */
  boolean hasSources() {
    return dataset instanceof StreamedText text && text.sourceOfValidation(0).isPresent();
  }

  /** The mean of the first batches for each of these sources; empty if there are none. */
  Map<String, Double> bySource(List<BatchScore> scores) {
    Map<String, List<BatchScore>> grouped = new LinkedHashMap<>();
    for (int i = 0; i < scores.size() && dataset instanceof StreamedText text; i++) {
      BatchScore score = scores.get(i);
      text.sourceOfValidation(i)
          .ifPresent(name -> grouped.computeIfAbsent(name, _ -> new ArrayList<>()).add(score));
    }
    Map<String, Double> losses = new LinkedHashMap<>();
    grouped.forEach((name, own) -> losses.put(name, BatchScore.mean(own, own.size()).loss()));
    return losses;
  }

  /** Those of its scores. */
  LossConditions conditions() {
    return conditions;
  }

  /** The number of validation batches. */
  int batches() {
    return batches.count();
  }

  /** Other work with the loaded model. */
  @FunctionalInterface
  interface Job {
    Job NONE = loaded -> {};

    void with(Scorer loaded);
  }

  private void checkCancelled() {
    if (cancelled) {
      throw new CancellationException("the run is over");
    }
  }

  /** Ends the current pass after its current batch, and refuses further ones. */
  void cancel() {
    cancelled = true;
  }

  @Override
  public void close() {
    if (own != null) {
      own.close();
      own = null;
    }
    if (ofCore != null) {
      ofCore.close();
      ofCore = null;
    }
  }
}
