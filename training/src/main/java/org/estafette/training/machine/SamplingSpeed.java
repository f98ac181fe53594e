package org.estafette.training.machine;

import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.TextGenerator;
import org.estafette.notice.Texts;

/** Times the writing of a batch of answers, for the self-test. */
public final class SamplingSpeed {
  private static final int ANSWERS = 16;
  private static final int TOKENS = 16;

  private SamplingSpeed() {}

  /**
   * For users. Only the second batch counts, since the first loads kernels and records steps.
   *
   * @param writer continues prompts without a stop token
   */
  public static String of(int context, Function<List<TextGenerator.Prompt>, List<int[]>> writer) {
    List<TextGenerator.Prompt> prompts =
        IntStream.range(0, ANSWERS)
            .mapToObj(i -> new TextGenerator.Prompt(new int[] {3 + i}, Math.min(TOKENS, context)))
            .toList();
    var _ = writer.apply(prompts);
    long began = System.nanoTime();
    int tokens = writer.apply(prompts).stream().mapToInt(answer -> answer.length).sum();
    return Texts.format(
        "%,.0f tokens/s in %d answers", tokens * 1e9 / (System.nanoTime() - began), ANSWERS);
  }
}
