package org.estafette.algorithm.model;

import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.estafette.algorithm.model.Sampler.Draw;
import org.estafette.algorithm.model.SlidingWindow.Streamer;
import org.jspecify.annotations.Nullable;

/**
 * Writes with a model that has only as much memory as the texts so far have needed, and replaces it
 * by a larger one when a text outgrows it.
 */
public final class GrowingStreamer implements Streamer {
  /** Shorter contexts would save too little to be worth reading a text twice. */
  private static final int FIRST = 2048;

  private final int most;
  private final IntFunction<Streamer> models;
  private @Nullable Streamer model;
  private int context;

  /**
   * @param most the longest context that may be needed
   * @param models makes the model with a context; the one before is not used any more
   */
  public GrowingStreamer(int most, IntFunction<Streamer> models) {
    this.most = most;
    this.models = models;
  }

  @Override
  public void stream(Draw draw, Sampling sampling, Set<Integer> stops, IntConsumer out) {
    int length = draw.prompt().length;
    if (model == null || (length >= context && context < most)) {
      context = (int) Math.min(most, Math.max(FIRST, length + length / 2L));
      model = models.apply(context);
    }
    int room = Math.min(draw.most(), context - length + 1);
    model.stream(new Draw(draw.prompt(), room, draw.seed()), sampling, stops, out);
  }
}
