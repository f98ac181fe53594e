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

/**
 * Measures one model for {@code evaluate}, and prints the result.
 *
 * @param parts the model's run, with the data that is to be measured
 * @param limit the most batches that are measured
 * @param asked what the user wants beside the loss, or in its place
 */
public record Evaluation(
    RunParts parts, long limit, Path model, Asked asked, ScoreOptions score, boolean json) {
  /** Options of {@code evaluate}, and the measuring of the models that an extension knows. */
  public interface Provider extends OptionProvider {
    /**
     * Refuses a model that does not suit the options, before its data is read. {@code run} is empty
     * if the model comes from no run.
     */
    default void check(Path model, Optional<RunConfig> run) {}

    /** Refuses {@code --diagnostic} for a checkpoint, or with the options. */
    void checkDiagnostic(StoredCheckpoint checkpoint);

    /** Returns false if it leaves the checkpoint to the command. */
    boolean measure(StoredCheckpoint checkpoint, Evaluation evaluation) throws IOException;
  }

  /** The values of {@code --score}, {@code --gradients} and {@code --base-format}. */
  public record Asked(boolean score, boolean gradients, Optional<String> baseFormat) {}

  /** What an extension adds to the result: JSON values by name, and the same as lines of text. */
  public record Details(Map<String, String> fields, List<String> lines) {}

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

  /** Prints the result. {@code ofAverage} is the loss of the parameters' running mean, or NaN. */
  public void print(Measurement measured, double ofAverage, Details details) {
    Dataset dataset = parts.dataset();
    double bytes = dataset.newBatch(1) instanceof Batch.Tokens ? dataset.bytesPerToken() : 0;
    EvaluationReport report =
        new EvaluationReport(
            model, measured, bytes, measured.batches() == limit, ofAverage, details);
    System.out.println(json ? report.toJson() : report.toString());
  }
}
