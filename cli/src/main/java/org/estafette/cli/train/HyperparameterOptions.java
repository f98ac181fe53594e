package org.estafette.cli.train;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.cli.options.TypedValues;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.DecimalText;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings that most runs change. Each of these options leaves the other choices alone. */
public final class HyperparameterOptions {
  public static final String RATE = "inner.rate";
  public static final String BATCH = "model.batch";

  private static final String PARTS = "model.accumulate";

  public static final String CONTEXT = "model.context";
  public static final String RANK = "model.lora.rank";

  /** AdamW and Muon scale their steps to the rate, so from here on one step ruins any model. */
  private static final int RUINOUS_RATE = 10;

  @Option(
      names = "--lr",
      paramLabel = "RATE",
      description =
          "Peak learning rate of the optimizer that the run uses anyway. Default: by the model's"
              + " width.")
  @Nullable Double rate;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description =
          "Sequences, rows or problems in one step of one worker. Short chats are packed, several"
              + " to a sequence. If memory is short, the step is computed in parts.")
  @Nullable Integer batch;

  @Option(
      names = "--context",
      paramLabel = "N",
      description =
          "Tokens in a sequence; longer chats are cut. Default: 128, with --model 512, and up to"
              + " 2048 if the chats need it.")
  @Nullable Integer context;

  @Option(names = "--rank", paramLabel = "N", description = "As --lora, with this rank.")
  @Nullable Integer rank;

  /** The given options as they were typed, by the keys that they set. */
  Map<String, String> given() {
    Map<String, String> given = new LinkedHashMap<>();
    if (rate != null) {
      given.put(RATE, "--lr " + (Double.isFinite(rate) ? DecimalText.plain(rate) : rate));
    }
    if (batch != null) {
      given.put(BATCH, "--batch " + batch);
    }
    if (context != null) {
      given.put(CONTEXT, "--context " + context);
    }
    if (rank != null) {
      given.put(RANK, "--rank " + rank);
    }
    return given;
  }

  /** Refuses impossible values, and a key that is also among the {@code typed} ones of --set. */
  void check(Set<String> typed) {
    Map<String, String> given = given();
    if (rate != null && !(rate > 0 && Double.isFinite(rate))) {
      throw new ConfigException(given.get(RATE) + " (expected a number above 0, such as 2e-4)");
    }
    if (batch != null) {
      TypedValues.atLeast(1, "--batch", batch);
    }
    if (context != null) {
      TypedValues.atLeast(1, "--context", context);
    }
    if (rank != null && rank < 1) {
      throw new ConfigException(
          given.get(RANK) + " (expected >= 1; without --rank and --lora, all weights are trained)");
    }
    for (String key : typed) {
      String option = given.get(ConfigReader.shortName(key));
      if (option != null) {
        throw new ConfigException(
            option
                + " and --set "
                + key
                + " (expected only one of the two"
                + (option.startsWith("--batch")
                    ? "; for gradient accumulation, add --set model.accumulate=PARTS to --batch)"
                    : ")"));
      }
    }
  }

  Settings settings() {
    return Settings.NONE
        .withOption("--lr", RATE, rate)
        .withOption("--batch", BATCH, batch)
        .withOption("--context", CONTEXT, context)
        .withOption("--rank", RANK, rank);
  }

  /**
   * {@code --batch} is a whole step, so it stands for two keys: {@code model.batch} is the part
   * that is computed at once, and {@code model.accumulate} the number of parts.
   */
  Request withWholeStep(Request request) {
    if (batch == null) {
      return request;
    }
    Settings given = request.given();
    if (!request.ofUser().isSet(PARTS)) {
      return request.withGiven(
          given.withDerived(
              PARTS, 1, "with --batch, gradient accumulation is chosen to fit into memory"));
    }
    int parts = DeclaredKeys.reader(request.ofUser().tree()).get(ModelSection.ACCUMULATE);
    if (batch % parts != 0) {
      throw ConfigException.formatted(
          "--batch %s with model.accumulate = %s (expected a multiple of %s: --batch is the"
              + " whole step, and model.accumulate the number of its parts)",
          batch, parts, parts);
    }
    return request.withGiven(
        given.withDerived(BATCH, batch / parts, "--batch, divided by model.accumulate"));
  }

  /** A rank needs a model or a file with adapters, and cannot change in a run that has begun. */
  void checkRank(Request request) {
    if (rank == null) {
      return;
    }
    if (!request.isNew()) {
      int begun = request.asBegun().model().lora().map(LoraConfig::rank).orElse(0);
      if (begun != rank) {
        throw ConfigException.formatted(
            "--rank %s for a run that %s (expected no --rank with --resume, or a new run)",
            rank, begun == 0 ? "trains all weights" : "began with rank " + begun);
      }
    } else if (request.known().model() == null) {
      ModelSection ofFile = request.withGiven(request.given().without(RANK)).resolve().model();
      if (ofFile.init().isEmpty() || ofFile.lora().isEmpty()) {
        throw new ConfigException(
            "--rank " + rank + " without a model to adapt (expected --model MODEL as well)");
      }
    }
  }

  void checkRate(RunConfig config) {
    double given = Objects.requireNonNullElse(rate, 0.0);
    String optimizer = config.inner().optimizer().name();
    if (given >= RUINOUS_RATE && Set.of("adamw", "muon").contains(optimizer)) {
      int exponent = (int) Math.log10(given);
      String digits =
          BigDecimal.valueOf(given).movePointLeft(exponent).stripTrailingZeros().toPlainString();
      throw ConfigException.formatted(
          "%s would ruin the model (expected a rate far below 1 for %s); did you mean --lr"
              + " %se-%s?",
          given().get(RATE), optimizer, digits, exponent);
    }
  }
}
