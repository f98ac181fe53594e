package org.estafette.algorithm.model;

import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.function.IntConsumer;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.kernel.SplitMix64;
import org.estafette.notice.Require;

/** Writes a text of any length as a series of draws, each of which fits the model's context. */
public final class SlidingWindow implements TextGenerator {
  /** Contexts up to this length slide by one token at a time once the text outgrows them. */
  private static final int SHORT = 64;

  /** A sampler that passes on each token of a single draw as soon as it is chosen. */
  @FunctionalInterface
  public interface Streamer {
    /**
     * Writes the draw's answer, or at least its first token.
     *
     * @param sampling gives the temperature and top-k; the seed is the draw's
     * @param out receives the stop token too
     */
    void stream(Draw draw, Sampling sampling, Set<Integer> stops, IntConsumer out);
  }

  private final int context;
  private final Streamer sampler;

  /**
   * @param context the most tokens that the model reads at once
   */
  public SlidingWindow(int context, Streamer sampler) {
    this.context = context;
    this.sampler = sampler;
  }

  @Override
  public int[] generate(
      int[] prompt, int maxTokens, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    Require.argument(prompt.length != 0, "prompt is empty (expected at least one token)");
    int[] tokens = new int[prompt.length + maxTokens];
    IntBuffer text = IntBuffer.wrap(tokens).put(prompt);
    int seen = Math.min(prompt.length, context);
    while (text.hasRemaining()) {
      int end = text.position();
      Draw draw =
          new Draw(
              Arrays.copyOfRange(tokens, end - seen, end),
              Math.min(text.remaining(), context - seen + 1),
              seedAfter(sampling.seed(), end - prompt.length));
      sampler.stream(
          draw,
          sampling,
          stops,
          token -> {
            if (stops.contains(token)) {
              text.limit(text.position());
            } else {
              text.put(token);
              out.accept(token);
            }
          });
      seen += text.position() - end;
      if (seen > context) {
        // Longer contexts drop about an eighth at a time.
        seen -= Math.max(1, (context - SHORT) / 8);
      }
    }
    return Arrays.copyOfRange(tokens, prompt.length, text.position());
  }

  /** The seed of a draw that goes on with a text's random numbers after so many tokens. */
  private static long seedAfter(long seed, int written) {
    return SplitMix64.bits(SplitMix64.mix(seed), 0) + SplitMix64.GOLDEN * written;
  }
}
