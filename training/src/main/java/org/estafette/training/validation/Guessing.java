package org.estafette.training.validation;

import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.plan.Objective;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.run.RunParts;

/**
 * Compares the first loss of a pretrained language model with that of a uniform guess, which is the
 * logarithm of its vocabulary. A model that does worse is confident and wrong, as it is when the
 * data has the tokens of another tokenizer.
 *
 * <p>A uniform guess among V tokens has a loss of ln V, which is 10.8 for 50,000 tokens. The loss
 * must exceed that by 0.5 plus 0.0002 times the model's width, so random weights get no warning.
 * Runs with preferences or rewards have no such loss, and are not checked. A run keeps the finding
 * in {@code findings.json} for a resume.
 */
public final class Guessing {
  /** Random weights are a little worse than a uniform guess, and few tokens are a noisy sample. */
  private static final double MARGIN = 0.5;

  /**
   * The usual random weights have a deviation of 0.02, so the variance of their logits grows with
   * the width. Half of that variance adds to the loss.
   */
  private static final double MARGIN_PER_WIDTH = 0.02 * 0.02 / 2;

  private Guessing() {}

  /** The finding for a model whose first validation loss is worse than guessing, if it is. */
  public static Optional<Verdict.Finding> judge(RunParts parts, double loss) {
    int vocabulary = parts.model().spec().vocabulary();
    if (vocabulary == 0 || !parts.plan().has(Objective.CROSS_ENTROPY)) {
      return Optional.empty(); // Other losses have other scales.
    }
    double guess = Math.log(vocabulary);
    int width = parts.model().form().map(form -> form.width()).orElse(0);
    return loss > guess + MARGIN + MARGIN_PER_WIDTH * width
        ? Optional.of(
            FindingKind.WORSE_THAN_GUESSING.of(
                Texts.format(
                    "The pretrained model began worse than guessing: its validation loss was %.2f,"
                        + " and a guess among its %,d tokens has %.2f. %s `estafette data show`"
                        + " prints the data as the model reads it.",
                    loss, vocabulary, guess, likelyCause(parts))))
        : Optional.empty();
  }

  private static String likelyCause(RunParts parts) {
    ModelSection model = parts.config().model();
    String tokenizer = BaseSettings.tokenizer(parts.config());
    if (tokenizer.isEmpty()) {
      return "The run has no tokenizer, and reads each byte as a token. Give the one that the model"
          + " was trained with as --tokenizer.";
    }
    if (!List.of(model.init(), model.adapter()).contains(tokenizer)) {
      return "The likely cause is that the model was not trained with the tokenizer "
          + tokenizer
          + ". Use the model's own, also for writing token files.";
    }
    return parts.dataset() instanceof ExampleDataset
        ? "Either the tokenizer "
            + tokenizer
            + " or the chat template does not belong to these weights, or the answers are unlike"
            + " any text that the model has learned."
        : "If the data is token files, they were probably written with another tokenizer than the"
            + " model's, "
            + tokenizer
            + "; write them again with that one. Otherwise the text is unlike any that the model"
            + " has learned, or that tokenizer does not belong to these weights.";
  }
}
