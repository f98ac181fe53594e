package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.RoutedValidation;
import org.estafette.algorithm.path.Modules;
import org.estafette.algorithm.path.PathScores;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.algorithm.train.Measurement;
import org.estafette.cli.model.Evaluation;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.paths.ModuleFiles;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import picocli.CommandLine.Command;

/** Has {@code evaluate} score each document by its own path. It has no options. */
@AutoService(Evaluation.Provider.class)
@Command
public final class PathEvaluation implements Evaluation.Provider {
  @Override
  public void checkDiagnostic(StoredCheckpoint checkpoint) {
    if (ModuleFiles.areIn(checkpoint)) {
      throw new ConfigException(
          "--diagnostic with "
              + checkpoint.folder()
              + ", whose paths are several models (expected a run without --paths)");
    }
  }

  @Override
  public boolean measure(StoredCheckpoint checkpoint, Evaluation evaluation) throws IOException {
    RunParts parts = evaluation.parts();
    if (!(StateCheckpoints.composite(checkpoint, parts) instanceof Modules modules)) {
      return false;
    }
    check(checkpoint, evaluation.asked(), parts.config());
    RoutedValidation routed = (RoutedValidation) parts.dataset();
    Batch.Tokens batch = (Batch.Tokens) routed.newBatch(parts.config().model().stepBatch());
    Float32Vector parameters = Float32Vector.allocate(parts.model().layout().length());
    try (DeviceValidator validator = parts.javaEngine().newScorer()) {
      long count = Math.min(evaluation.limit(), routed.coveringBatches(batch.size()));
      IntConsumer load =
          number -> {
            modules.readPath(number, parameters);
            validator.load(parameters);
          };
      PathScores scores =
          PathScores.measure(
              validator, routed, batch, modules.plan().shape().paths(), load, 0, count);
      evaluation.print(scores.total(routed.coveredTokens()), Double.NaN, details(scores.ofPaths()));
    }
    return true;
  }

  private static void check(StoredCheckpoint checkpoint, Evaluation.Asked asked, RunConfig config)
      throws IOException {
    if (asked.score()) {
      checkpoint.requireOneModel();
    }
    if (asked.gradients()) {
      throw new ConfigException(
          "--gradients with "
              + checkpoint.folder()
              + ", whose paths each have their own (expected a run without --paths)");
    }
    if (config.model().lora().isEmpty() && asked.baseFormat().isPresent()) {
      throw ConfigException.formatted(
          "--base-format %s for %s, whose paths are measured in float32 (expected adapters, or"
              + " a path that `checkpoint export --path P` has written)",
          asked.baseFormat().get(), checkpoint.folder());
    }
  }

  private static Evaluation.Details details(List<Measurement> paths) {
    String json =
        paths.stream().map(PathEvaluation::json).collect(Collectors.joining(", ", "[", "]"));
    return new Evaluation.Details(
        Map.of("paths", json),
        IntStream.range(0, paths.size()).mapToObj(n -> line(n, paths.get(n))).toList());
  }

  private static String json(Measurement path) {
    return Texts.format(
        "{\"validation_loss\": %s, \"counted_tokens\": %d}",
        path.terms() == 0 ? "null" : Texts.format("%.6f", path.score().loss()), path.counted());
  }

  private static String line(int number, Measurement path) {
    return Texts.format("path %-2d         ", number)
        + (path.terms() == 0
            ? "got none of the data"
            : Texts.format("%.4f nats over %,d tokens", path.score().loss(), path.counted()));
  }
}
