package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.Measurement;
import org.estafette.cli.options.OptionProvider;
import org.estafette.cli.options.ScoreOptions;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.RunParts;
import org.estafette.training.score.Scoring;
import org.jspecify.annotations.Nullable;

/** Measures one model for {@code evaluate}, and prints the result. */
public final class Evaluation {
  /** Options of {@code evaluate}, and the measuring of the models that an extension knows. */
  public interface Provider extends OptionProvider {
    /**
     * Refuses a model that does not suit the options, before its data is read.
     *
     * @param run empty if the model comes from none
     */
    default void check(Path model, Optional<RunConfig> run) {}

    /** Refuses {@code --diagnostic} for a checkpoint, or with the options. */
    void checkDiagnostic(StoredCheckpoint checkpoint);

    /** Returns false if it leaves the checkpoint to the command. */
    boolean measure(StoredCheckpoint checkpoint, Evaluation evaluation) throws IOException;
  }

  /** The values of {@code --score}, {@code --gradients} and {@code --base-format}. */
  public record Asked(boolean score, boolean gradients, Optional<String> baseFormat) {}

  /**
   * What an extension adds to the result.
   *
   * @param fields the JSON of each, by name
   * @param lines the same as text
   */
  public record Details(Map<String, String> fields, List<String> lines) {}

  private final RunParts parts;
  private final long limit;
  private final Path model;
  private final Asked asked;
  private final ScoreOptions score;
  private final boolean json;

  Evaluation(
      RunParts parts, long limit, Path model, Asked asked, ScoreOptions score, boolean json) {
    this.parts = parts;
    this.limit = limit;
    this.model = model;
    this.asked = asked;
    this.score = score;
    this.json = json;
  }

  /** The model's run, with the data that is to be measured. */
  public RunParts parts() {
    return parts;
  }

  /** The most batches that are measured. */
  public long limit() {
    return limit;
  }

  /** What the user wants beside the loss, or in its place. */
  public Asked asked() {
    return asked;
  }

  /**
   * Prints the loss of these parameters, or the score of their answers.
   *
   * @param average the running mean of the parameters; null if there is none
   */
  public void measure(
      Supplier<LocalScorer> validators, Float32Vector parameters, @Nullable Float32Vector average) {
    Scoring scoring = asked.score() ? score.open(parts) : null;
    try (LocalScorer validator = validators.get()) {
      validator.load(parameters);
      if (scoring != null) {
        score.print(scoring, validator.generator(), model, json);
        return;
      }
      Measurement measured = validator.measure(limit);
      double ofAverage = Double.NaN;
      if (average != null) {
        validator.load(average);
        ofAverage = validator.measure(limit).score().loss();
      }
      print(measured, ofAverage, new Details(Map.of(), List.of()));
    } catch (IllegalArgumentException unsuitableData) {
      throw new ConfigException(String.valueOf(unsuitableData.getMessage()), unsuitableData);
    }
  }

  /**
   * Prints what has been measured.
   *
   * @param ofAverage loss of the running mean of the parameters; NaN if there is none
   */
  public void print(Measurement measured, double ofAverage, Details details) {
    Dataset dataset = parts.dataset();
    double bytes = dataset.newBatch(1) instanceof Batch.Tokens ? dataset.bytesPerToken() : 0;
    EvaluationReport report =
        new EvaluationReport(
            model, measured, bytes, measured.batches() == limit, ofAverage, details);
    System.out.println(json ? report.toJson() : report.toString());
  }
}
