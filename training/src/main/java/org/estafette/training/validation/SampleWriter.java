package org.estafette.training.validation;

import java.util.concurrent.CancellationException;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.train.Scorer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.TextSampler;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a run's samples: answers to a held-out question if it has one, or else free text. */
final class SampleWriter {
  private static final Logger LOG = LoggerFactory.getLogger(SampleWriter.class);

  /** Maximum share of time for generating text, which competes with the workers on a CPU. */
  private static final double SHARE = 0.02;

  private TimeShare share = new TimeShare(SHARE, System::nanoTime);
  private final Dataset data;
  private final long seed;
  private final TimeAccount time;
  private final @Nullable ChosenQuestion question;
  private boolean endless;

  /**
   * @param secret whether no text of the data may be shown
   */
  SampleWriter(RunConfig config, Dataset data, boolean secret, TimeAccount time) {
    this.data = data;
    this.seed = config.seed();
    this.time = time;
    this.question =
        !secret && data instanceof ExampleDataset packed
            ? ChosenQuestion.of(packed.examples(), data.tokenizer(), config.model().context())
            : null;
  }

  /** Whether the data is chats. */
  boolean ofChats() {
    return data instanceof ExampleDataset && ChatTokenizer.hasTemplate(data.tokenizer());
  }

  /** The tokens with which the samples begin. */
  int[] prompt() {
    return question == null ? new int[0] : question.firstPrompt();
  }

  /** Leaves the samples so far out of the share of time. */
  void restartShare() {
    share = new TimeShare(SHARE, System::nanoTime);
  }

  /** Whether the final model does not end its answer to the question. */
  boolean isEndless() {
    return endless;
  }

  boolean hasTimeLeft() {
    return share.hasTimeLeft();
  }

  /** The question that the samples answer; null if they are free text. */
  @Nullable HeldOutQuestion question(@Nullable String before) {
    return question == null ? null : question.text(before);
  }

  /**
   * Null if the model writes no text, or if that fails: the validation counts all the same.
   *
   * @param answerTokens limit for an answer
   * @param textTokens length of a free text
   * @param last whether the model is the final one of a fine-tune
   */
  @Nullable String write(Scorer loaded, int answerTokens, int textTokens, boolean last) {
    if (answerTokens == 0) {
      return null;
    }
    share.start();
    try {
      return time.sample(() -> {
        if (question == null) {
          return TextSampler.write(loaded, data.tokenizer(), textTokens, seed);
        }
        String answer = question.answer(loaded, answerTokens);
        endless = last && question.isEndless(loaded);
        return answer;
      });
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      LOG.warn("could not generate a text sample", e);
      return null;
    } finally {
      share.stop();
    }
  }
}
