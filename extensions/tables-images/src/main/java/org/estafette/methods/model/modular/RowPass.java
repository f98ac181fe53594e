package org.estafette.methods.model.modular;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.memory.Layout;

/** Takes one row through the encoders that it has values for, and back. Allocates nothing. */
final class RowPass {
  private final ModularConfig config;
  private final int initial;
  private final RowLayer decoder;
  private final Encoder[] encoders;

  /** The encoders of the row, in the order in which they are applied. */
  private final Encoder[] order;

  private int steps;

  /** The state before the first step, and after each step. */
  private final float[][] states;

  private final float[] logits;
  private final float[] dState;
  private final float[] dHidden;

  /** s ← s + W₂·relu(W₁·[s; x]), with what the backward pass needs. */
  private static final class Encoder {
    final RowLayer first;
    final RowLayer second;
    final int[] features;
    final float[] input;
    final float[] hidden;

    Encoder(RowLayer first, RowLayer second, int[] features) {
      this.first = first;
      this.second = second;
      this.features = features;
      this.input = new float[first.inputs()];
      this.hidden = new float[first.outputs()];
    }

    /** Returns whether the row has any of its values. An empty cell beside others reads as 0. */
    boolean read(Batch.Rows rows, int row) {
      boolean any = false;
      for (int f = 0; f < features.length; f++) {
        float value = rows.features()[row * rows.width() + features[f]];
        any |= !Float.isNaN(value);
        input[input.length - features.length + f] = Float.isNaN(value) ? 0 : value;
      }
      return any;
    }
  }

  RowPass(ModularConfig config, Layout layout) {
    this.config = config;
    this.initial = (int) layout.get(ModularConfig.STATE).offset();
    this.decoder = RowLayer.in(layout, ModularConfig.DECODER);
    this.encoders = new Encoder[config.encoders().size()];
    Arrays.setAll(
        encoders,
        e ->
            new Encoder(
                RowLayer.in(layout, ModularConfig.first(e)),
                RowLayer.in(layout, ModularConfig.second(e)),
                config.features(e)));
    this.order = new Encoder[encoders.length];
    this.states = new float[encoders.length + 1][config.state()];
    this.logits = new float[decoder.outputs()];
    this.dState = new float[config.state()];
    this.dHidden = new float[config.hidden()];
  }

  /** Reads a row; its encoders are in the order of the table. */
  void read(Batch.Rows rows, int row) {
    steps = 0;
    for (Encoder encoder : encoders) {
      if (encoder.read(rows, row)) {
        order[steps++] = encoder;
      }
    }
  }

  void shuffle(long key) {
    for (int i = steps - 1; i > 0; i--) {
      int other = (int) CounterRandom.below(key, i, i + 1L);
      Encoder swapped = order[i];
      order[i] = order[other];
      order[other] = swapped;
    }
  }

  void encode(float[] parameters) {
    int width = config.state();
    System.arraycopy(parameters, initial, states[0], 0, width);
    for (int t = 0; t < steps; t++) {
      Encoder encoder = order[t];
      float[] hidden = encoder.hidden;
      System.arraycopy(states[t], 0, encoder.input, 0, width);
      Arrays.fill(hidden, 0);
      encoder.first.addTo(hidden, encoder.input, parameters);
      for (int h = 0; h < hidden.length; h++) {
        hidden[h] = Math.max(0, hidden[h]);
      }
      System.arraycopy(states[t], 0, states[t + 1], 0, width);
      encoder.second.addTo(states[t + 1], hidden, parameters);
    }
  }

  /** The cross-entropy of the last state's prediction, which {@link #probabilities} then holds. */
  double predict(int label, float[] parameters) {
    return decode(steps, label, parameters);
  }

  /** The probability of each class; valid until the next call. */
  float[] probabilities() {
    return logits;
  }

  private double decode(int step, int label, float[] parameters) {
    Arrays.fill(logits, 0);
    decoder.addTo(logits, states[step], parameters);
    float largest = logits[0];
    for (float logit : logits) {
      largest = Math.max(largest, logit);
    }
    double own = logits[label] - largest;
    double sum = 0;
    for (int c = 0; c < logits.length; c++) {
      logits[c] = (float) StrictMath.exp(logits[c] - largest);
      sum += logits[c];
    }
    for (int c = 0; c < logits.length; c++) {
      logits[c] /= (float) sum;
    }
    return StrictMath.log(sum) - own;
  }

  /** The row's training loss. */
  double loss(int label, float[] parameters) {
    double sum = 0;
    for (int t = steps; t >= 0; t--) {
      sum += errorFactor() * decode(t, label, parameters) + changeFactor() * change(t);
    }
    return sum;
  }

  /** The same, and adds {@code scale} times its gradient. */
  double lossAndGradient(int label, float[] parameters, float[] gradient, double scale) {
    float ofError = (float) (scale * errorFactor());
    float ofChange = (float) (2 * scale * changeFactor());
    double sum = 0;
    Arrays.fill(dState, 0);
    for (int t = steps; t >= 0; t--) {
      sum += errorFactor() * decode(t, label, parameters) + changeFactor() * change(t);
      logits[label] -= 1;
      for (int c = 0; c < logits.length; c++) {
        logits[c] *= ofError;
      }
      decoder.addGradient(gradient, states[t], logits);
      for (int s = 0; s < dState.length; s++) {
        dState[s] += decoder.backward(s, logits, parameters);
      }
      if (t > 0) {
        stepBack(t, ofChange, parameters, gradient);
      }
    }
    for (int s = 0; s < dState.length; s++) {
      gradient[initial + s] += dState[s];
    }
    return sum;
  }

  /** Turns the gradient of the state after a step into that of the state before it. */
  private void stepBack(int step, float ofChange, float[] parameters, float[] gradient) {
    Encoder encoder = order[step - 1];
    float[] before = states[step - 1];
    // The state after the step is not needed again, and makes room for the gradient of the change.
    float[] dChange = states[step];
    for (int s = 0; s < dState.length; s++) {
      dChange[s] = dState[s] + ofChange * (dChange[s] - before[s]);
    }
    encoder.second.addGradient(gradient, encoder.hidden, dChange);
    for (int h = 0; h < dHidden.length; h++) {
      dHidden[h] = encoder.hidden[h] > 0 ? encoder.second.backward(h, dChange, parameters) : 0;
    }
    encoder.first.addGradient(gradient, encoder.input, dHidden);
    for (int s = 0; s < dState.length; s++) {
      dState[s] += encoder.first.backward(s, dHidden, parameters);
    }
  }

  private double change(int step) {
    double sum = 0;
    for (int s = 0; step > 0 && config.changeWeight() != 0 && s < dState.length; s++) {
      double difference = states[step][s] - states[step - 1][s];
      sum += difference * difference;
    }
    return sum;
  }

  /**
   * Skipped encoders count in the mean, with a loss of 0. Otherwise rows with many empty cells
   * would weigh more in the early steps, which would teach those steps who has empty cells.
   */
  private double errorFactor() {
    return config.errorWeight() / (encoders.length + 1);
  }

  private double changeFactor() {
    return 0.01 * config.changeWeight() / encoders.length;
  }
}
