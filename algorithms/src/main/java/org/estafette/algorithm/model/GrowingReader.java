package org.estafette.algorithm.model;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads with a model that has only as much memory as the texts so far have needed, and replaces it
 * by a larger one when a text outgrows it. The reader may be used again after {@link #close}.
 */
public final class GrowingReader implements Generator.Reader {
  /** Shorter contexts would save too little to be worth reading a text twice. */
  private static final int FIRST = 2048;

  private final int most;
  private final IntFunction<Generator> models;
  private @Nullable Generator model;
  private Generator.@Nullable Reader reader;
  private int context;
  private int known;

  /**
   * @param most the longest context that may be needed
   * @param models makes the model with a context; the one before is not used any more
   */
  public GrowingReader(int most, IntFunction<Generator> models) {
    this.most = most;
    this.models = models;
  }

  @Override
  public void read(int[] text, int from, int count, float[] logits) {
    if (model == null || (known == 0 && count >= context && context < most)) {
      close();
      context = (int) Math.min(most, Math.max(FIRST, count + count / 2L));
      model = models.apply(context);
    }
    if (reader == null) {
      reader = model.newReader();
    }
    reader.read(text, from, count, logits);
    known += count;
  }

  @Override
  public void clear() {
    known = 0;
    if (reader != null) {
      reader.clear();
    }
  }

  @Override
  public boolean isOutgrown() {
    return known == context || (reader != null && reader.isOutgrown());
  }

  @Override
  public void close() {
    known = 0;
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
