package org.estafette.training.validation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.algorithm.train.Measurement;
import org.estafette.algorithm.train.Scorer;
import org.estafette.device.Cancellation;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.training.engine.Submodel;
import org.estafette.training.exchange.CompositeModel;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * Scores parameters on validation batches, with a model of its own. It is used by one thread at a
 * time, but any may {@link #cancel}.
 */
final class BatchScorer implements AutoCloseable {
  private final RunParts parts;
  private final Supplier<int[]> prompt;
  private final Supplier<Scorer> scorers;
  private final Dataset dataset;
  private final HeldOutBatches batches;
  private final LossConditions conditions;
  private @Nullable Scorer own;
  private @Nullable Scorer ofSubmodel;
  private @Nullable Float32Vector gathered;

  /** The parameters that are loaded, if the model is composite. */
  private @Nullable Float32Vector assembled;

  private volatile boolean cancelled;

  /** A composite model chooses by the samples' {@code prompt} which of its models writes them. */
  BatchScorer(
      RunParts parts, Supplier<Scorer> scorers, HeldOutBatches batches, Supplier<int[]> prompt) {
    this.parts = parts;
    this.prompt = prompt;
    this.scorers = scorers;
    this.dataset = parts.dataset();
    this.batches = batches;
    this.conditions = new LossConditions(parts, batches);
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
   * @param first other work with the loaded model, which runs before it scores
   */
  List<BatchScore> extend(
      List<BatchScore> known, FlatVector parameters, int count, Consumer<Scorer> first) {
    Scorer loaded = load(parameters);
    first.accept(loaded);
    return extend(known, loaded, count);
  }

  /** The figures of the engine's submodel on the first {@code count} batches; empty without one. */
  Map<String, Double> scoreOfSubmodel(ModelAt model, int count) {
    Submodel submodel = parts.engine().submodel().orElse(null);
    if (submodel == null) {
      return Map.of();
    }
    checkCancelled();
    if (ofSubmodel == null || gathered == null) {
      ofSubmodel = submodel.newScorer();
      gathered = Float32Vector.allocate(submodel.layout().length());
    }
    submodel.gather(model.dense(), gathered);
    ofSubmodel.load(gathered);
    return submodel.figures(BatchScore.mean(extend(List.of(), ofSubmodel, count), count));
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

  /** The same for a model that may be composite. */
  List<BatchScore> extend(
      List<BatchScore> known, ModelAt model, int count, Consumer<Scorer> first) {
    ModelState state = model.composite();
    if (state == null) {
      return extend(known, model.dense(), count, first);
    }
    CompositeModel composite = parts.exchange().composite().orElseThrow();
    if (assembled == null) {
      assembled = Float32Vector.allocate(parts.model().layout().length());
    }
    Float32Vector parameters = assembled;
    composite.parametersFor(prompt.get(), state, parameters);
    Scorer loaded = load(parameters);
    first.accept(loaded);
    List<Measurement> measured =
        composite.measure(
            state,
            loaded,
            batches.newBatch(),
            parameters,
            () -> load(parameters),
            known.size(),
            count);
    List<BatchScore> scores = new ArrayList<>(known);
    for (Measurement m : measured) {
      scores.add(conditions.score(scores.size(), m));
    }
    return scores;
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

  /** The conditions under which its scores are measured. */
  LossConditions conditions() {
    return conditions;
  }

  int batches() {
    return batches.count();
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
    if (ofSubmodel != null) {
      ofSubmodel.close();
      ofSubmodel = null;
    }
  }
}
