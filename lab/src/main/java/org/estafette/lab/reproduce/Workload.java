package org.estafette.lab.reproduce;

import java.util.HashMap;
import java.util.Map;
import org.estafette.notice.Texts;

/**
 * A byte-level GPT and the length of its training. Its exchanges take as long as those of 150
 * million parameters.
 *
 * @param batch the sequences of a step
 * @param steps of the fastest machine, during which a crowd could compute the run's tokens
 * @param stepSeconds that the fastest machine needs for a step
 */
record Workload(int layers, int width, int context, int batch, int steps, double stepSeconds) {

  static final long STANDS_FOR = 150_000_000;

  /** About what a gaming GPU needs for the step that {@code --from-scratch} gives such a model. */
  private static final double LONG_STEP = 3.2;

  /** The same for a step that accumulates nothing. */
  private static final double SHORT_STEP = 0.4;

  private static final int BYTES = 256;

  /** From this width on, products in bfloat16 save time where the processor has them. */
  private static final int WIDE = 128;

  /** The model on which lines are compared. */
  static Workload usual(int steps) {
    return new Workload(2, Crowd.WIDTH, 32, 16, steps, LONG_STEP);
  }

  /** A model of one layer with short steps, which is quick to simulate. */
  static Workload tiny(int steps) {
    return new Workload(1, Crowd.WIDTH, 32, 4, steps, SHORT_STEP);
  }

  Workload withSteps(int other) {
    return new Workload(layers, width, context, batch, other, stepSeconds);
  }

  /** A model of two layers that the crowd trains on 20 tokens for each parameter. */
  static Workload computeOptimal(Crowd crowd, int width, int batch) {
    int context = 64;
    double tokens = 20.0 * new Workload(2, width, context, batch, 0, 0).parameters();
    return new Workload(
        2,
        width,
        context,
        batch,
        (int) (tokens / (crowd.totalSpeed() * batch * context)),
        SHORT_STEP);
  }

  /** Without biases and norms. */
  long parameters() {
    return (12L * layers * width + BYTES + context) * width;
  }

  /** The settings for a crowd that trains on so many sequences, in batches of that size. */
  Map<String, String> settings(Crowd crowd, String text, long seed, int ofStep, long sequences) {
    Map<String, String> own = new HashMap<>();
    own.put("model.gpt.layers", Integer.toString(layers));
    own.put("model.gpt.width", Integer.toString(width));
    own.put("model.context", Integer.toString(context));
    own.put("tokens", Long.toString(sequences * context));
    own.put("workers.step-seconds", Double.toString(stepSeconds * ofStep / batch));
    own.put("compute.precision", width >= WIDE ? "auto" : "float32");
    return crowd.settings(text, seed, ofStep, sequences, own);
  }

  @Override
  public String toString() {
    return Texts.format("%,d parameters for %,d steps", parameters(), steps);
  }
}
