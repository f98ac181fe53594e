package org.estafette.training.plan;

import static org.estafette.training.plan.Terms.Limit.when;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;

/** What single choices ask of their values, of the data and of the model. */
final class Limits {
  private Limits() {}

  static Optional<String> ofStreamedText(RunPlan plan) {
    RunConfig config = plan.config();
    if (StreamSection.of(config).mode().equals("off")) {
      return Optional.of(
          "data.weights with data.stream = off (expected a streamed text, since only that is"
              + " mixed by weights)");
    }
    return Stream.of(
            "data.partition", "data.order", "data.max-bytes", "shards.count", "schedule.scope")
        .filter(key -> !config.hasDefault(key))
        .findFirst()
        .map(key ->
            Texts.format(
                "%s with a streamed text, of which all workers share all in one order"
                    + " (expected no %s, or data.stream = off)",
                key, key));
  }

  static Optional<String> formOfData(RunPlan plan) {
    Facts.Data data = plan.facts().data();
    if (data == null) {
      return Optional.empty();
    }
    return when(
        data.preferences() != (plan.objective() == Objective.PREFERENCES),
        "estafette.loss.kind = %s with %s",
        plan.loss().name(),
        data.preferences()
            ? "preferences as data (expected dpo, or another loss that compares answers: this one"
                + " would learn the rejected answers too); leave out --loss"
            : "data that is not preferences (expected records with the fields chosen and rejected);"
                + " give such data, or leave out --loss");
  }

  static Optional<String> ofRewards(RunPlan plan) {
    RunConfig config = plan.config();
    Facts.Data data = plan.facts().data();
    Facts.Model model = plan.facts().model();
    return Stream.of(
            when(
                config.model().init().isEmpty(),
                "--reward without --model (expected a model that already gets some answers right)"),
            when(
                data != null && data.preferences(),
                "--reward with preferences as data (expected problems)"),
            when(
                !config.loss().automatic(),
                "--reward with loss.kind = %s (expected no --loss: rewards have a loss of their"
                    + " own)",
                plan.loss().name()),
            when(
                config.data().packTokens() != 1,
                "--reward with data.pack-tokens = %d (expected 1; --batch sets the problems of a"
                    + " step)",
                config.data().packTokens()),
            when(
                model != null && !model.decoder() && plan.engine() == EngineKind.JAVA,
                "--reward with a model whose layers are not known (expected a built-in language"
                    + " model)"))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** PyTorch has the language models of transformers, and DPO as its loss of preferences. */
  static Optional<String> ofTransformers(RunPlan plan) {
    String kind = plan.config().model().kind().name();
    if (!plan.config().model().external()
        && !List.of("pretrained", "gpt", "llama").contains(kind)) {
      return Optional.of(
          "--engine torch with model.kind = "
              + kind
              + ", which transformers lacks (expected a language model, or --engine java)");
    }
    return plan.objective() == Objective.PREFERENCES && !plan.loss().name().equals(Dpo.NAME)
        ? Optional.of(
            "the PyTorch engine with the loss "
                + plan.loss().name()
                + " (expected dpo, or --engine java)")
        : Optional.empty();
  }
}
