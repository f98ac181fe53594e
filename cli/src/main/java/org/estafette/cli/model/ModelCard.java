package org.estafette.cli.model;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.estafette.actor.session.StoredModel;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.BaseFormat;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.ModelTerms;
import org.estafette.format.model.StoredAdapter;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.kernel.WeightFormat;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.DecimalText;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.record.summary.TaskScore;
import org.estafette.training.record.summary.TaskScores;
import org.jspecify.annotations.Nullable;

/**
 * The README.md of an export. It is made to be published, so it has no path of this machine and no
 * text of the data.
 */
final class ModelCard {
  private final ModelFolder model;
  private final String part;
  private final List<String> training = new ArrayList<>();
  private final List<String> results = new ArrayList<>();
  private final ModelTerms terms;

  /** A folder or a name on the Hub; empty if the model had no base, or that is unknown. */
  private String base = "";

  /** Whether the model was neither trained in a run nor has an adapter. */
  private final boolean unchanged;

  /**
   * @param given the path by which the user named the model
   * @param part what is exported of it, in words; empty for the whole
   */
  ModelCard(Path given, ModelFolder model, String part, ExportType type, Consumer<String> cautions)
      throws IOException {
    this.model = model;
    this.part = part;
    this.unchanged = StoredModel.isExternal(given) && model.adapters() == null;
    Path conf = StoredModel.runConfig(given).orElse(null);
    if (conf != null) {
      try {
        describe(ConfigReader.recorded(conf), new RunFolder(conf.resolveSibling("")));
      } catch (ConfigException | IOException e) {
        cautions.accept("the card lacks the run's settings or figures: " + e.getMessage());
      }
    }
    if (type.kept().isPresent()) {
      add(
          training,
          "Weights: %s, which keeps %s of what training has changed in them",
          type.format(),
          ExportType.percent(type.kept().getAsDouble()));
    }
    if (!results.isEmpty() && type.format() != WeightFormat.FLOAT32) {
      add(
          results,
          "These figures are of the weights before they were rounded to %s",
          type.format());
    }
    StoredAdapter adapter = model.adapters();
    if (adapter != null) {
      add(
          training,
          "Adapters: LoRA of rank %d and alpha %s, merged into the weights",
          adapter.config().rank(),
          DecimalText.plain(adapter.config().alpha()));
      BaseFormat.of(model)
          .ifPresent(format -> add(training, "Base: rounded to %s for training", format));
    }
    if (adapter != null || unchanged) {
      ModelFolder below = model;
      while (below.adapters() != null) {
        below = below.adapters().base();
      }
      base = below.location();
    }
    ModelTerms found = base.isEmpty() ? ModelTerms.NONE : termsOf(Path.of(base), cautions);
    // The card in a folder names the base of that model, and not the model itself.
    this.terms = unchanged || HubName.of(Path.of(base)) != null ? found : found.withoutBase();
  }

  private static ModelTerms termsOf(Path base, Consumer<String> cautions) {
    HubName name = HubName.of(base);
    String advice = "; look up its terms before you pass the export on";
    try {
      ModelTerms terms = ModelTerms.of(base);
      if (name != null && !terms.hasLicence()) {
        cautions.accept("found no licence of " + name.repository() + advice);
      } else if (name == null && !Files.exists(base)) {
        cautions.accept("cannot read the base model's licence, since its folder is gone" + advice);
      }
      return terms;
    } catch (IOException e) {
      cautions.accept("cannot read the base model's licence (" + e.getMessage() + ")" + advice);
      return ModelTerms.NONE;
    }
  }

  private void describe(RunConfig run, RunFolder folder) throws IOException {
    base = run.model().init();
    if (!run.data().path().isEmpty()) {
      add(
          training,
          "Data: %s",
          run.data().paths().stream().map(ModelCard::dataName).collect(Collectors.joining(", ")));
    }
    add(
        training,
        "Optimizer: %s at a peak rate of %s, with the schedule %s",
        code(run.inner().optimizer().name()),
        DecimalText.plain(run.inner().rate()),
        code(run.schedule().kind().name()));
    add(
        training,
        "Sequences in a step: %d, with a context of %,d tokens",
        run.model().batch() * run.model().accumulate(),
        run.model().context());
    add(training, "Seed: %d", run.seed());
    if (Files.exists(folder.summary())) {
      describe(Summary.read(folder.summary()), folder.path());
    }
  }

  /** Gives only those figures that were measured on this very checkpoint. */
  private void describe(Summary summary, Path run) {
    FineTuneResult result = summary.fineTune();
    FineTuneResult.Best best = result == null ? null : result.best();
    if (result != null && result.rewards() != null) {
      describeRewards(summary, result, result.rewards(), run);
      return;
    }
    Double loss = null;
    if (isCheckpoint(run, summary.checkpoint())) {
      add(training, "Length: %,d tokens", summary.tokens());
      loss = result == null ? summary.validationLoss() : result.complete() ? result.after() : null;
    } else if (best != null && isCheckpoint(run, best.checkpoint())) {
      add(
          training,
          "Length: %,d tokens, after which the validation loss was lowest",
          best.tokens());
      loss = best.loss();
    }
    add(training, "Workers: %d", summary.workers());
    if (loss == null || !part.isEmpty()) {
      return;
    }
    if (result != null && result.before() != null) {
      add(results, "Validation loss before: %.3f nats", result.before());
    }
    add(results, "Validation loss: %.3f nats", loss);
    if (result != null) {
      add(results, "Measured on: %s", result.measuredOn());
    }
    TaskScores scores = result == null ? null : result.score();
    if (scores != null && isCheckpoint(run, summary.checkpoint())) {
      describeScore(scores, scores.after());
    }
  }

  private void describeRewards(
      Summary summary, FineTuneResult result, FineTuneResult.Rewards rewards, Path run) {
    add(training, "Learned from rewards with GRPO, in a run of %,d answers", rewards.answers());
    add(training, "Workers: %d", summary.workers());
    TaskScores scores = result.score();
    FineTuneResult.Best best = result.best();
    if (scores != null && isCheckpoint(run, summary.checkpoint())) {
      describeScore(scores, scores.after());
    } else if (scores != null && best != null && isCheckpoint(run, best.checkpoint())) {
      describeScore(scores, best.score());
    }
  }

  private void describeScore(TaskScores scores, @Nullable TaskScore after) {
    // A function's name has a path, and a pattern may quote the data.
    String name = scores.name().matches("[a-z-]+") ? scores.name() : "a score of its own";
    TaskScores shown = new TaskScores(name, scores.before(), after, List.of(), null);
    add(results, "Score: %s", shown);
    shown.warnings().forEach(warning -> add(results, "%s", warning));
  }

  private boolean isCheckpoint(Path run, @Nullable String checkpoint) {
    return checkpoint != null
        && model.path().toAbsolutePath().normalize().startsWith(run.resolve(checkpoint));
  }

  private static void add(List<String> lines, String format, Object... values) {
    lines.add("- " + String.format(Locale.ROOT, format, values));
  }

  private static String dataName(String location) {
    return DataSetName.of(location) == null ? fileName(location) : code(location);
  }

  private static String fileName(String location) {
    return code(location.replaceFirst("[/\\\\]+$", "").replaceFirst("(?s).*[/\\\\]", ""));
  }

  /** Markdown shows this as it is. */
  private static String code(String text) {
    return "`" + PlainText.line(text, PlainText.REASON).replace('`', '\'') + "`";
  }

  ModelTerms terms() {
    return terms;
  }

  /** The card of an export with this path. A model that is only converted keeps its own. */
  String text(Path export, @Nullable Tokenizer tokenizer) throws IOException {
    Path own = model.path().resolve(ModelTerms.CARD);
    if (unchanged && Files.isRegularFile(own)) {
      return new String(Files.readAllBytes(own), StandardCharsets.UTF_8);
    }
    StringBuilder text = new StringBuilder("---\n");
    terms.fields().forEach((key, value) -> text.append(key + ": \"" + value + "\"\n"));
    text.append("pipeline_tag: text-generation\ntags:\n- estafette\n---\n\n");
    text.append("# " + fileName(export.toString()) + "\n\n" + origin() + "\n");
    if (tokenizer != null && ChatTemplates.joins(tokenizer)) {
      section(
          text,
          "Prompts",
          List.of(
              "This model was trained without a chat template. Give it a prompt as plain text, in"
                  + " the form of its training data. Its chat template passes a message on as it"
                  + " is."));
    }
    section(text, "Training", training);
    section(text, "Results", results);
    if (!base.isEmpty()) {
      section(text, "Licence", List.of(licence()));
    }
    return text.toString();
  }

  private static void section(StringBuilder text, String title, List<String> lines) {
    if (!lines.isEmpty()) {
      text.append("\n## " + title + "\n\n" + String.join("\n", lines) + "\n");
    }
  }

  private String origin() {
    String subject = part.isEmpty() ? "This model was" : "This is " + part + " of a model that was";
    if (base.isEmpty()) {
      return subject + " trained with Estafette.";
    }
    HubName name = HubName.of(Path.of(base));
    String from = name == null ? fileName(base) : code(name.toString());
    return subject
        + (unchanged ? " converted from " : " fine-tuned from ")
        + from
        + ", and exported with Estafette.";
  }

  private String licence() {
    if (!terms.hasLicence()) {
      return "No licence of the base model was found. Its terms apply all the same.";
    }
    String name = terms.fields().getOrDefault("license_name", terms.fields().get("license"));
    return "The terms of the base model apply"
        + (name == null ? "." : "; its licence is " + code(name) + ".")
        + (terms.files().isEmpty()
            ? ""
            : " These files come with it: " + String.join(", ", terms.files().keySet()) + ".");
  }
}
