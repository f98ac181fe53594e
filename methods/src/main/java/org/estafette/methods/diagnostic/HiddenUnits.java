package org.estafette.methods.diagnostic;

import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Require;

/** One hidden layer of a perceptron, as a place in its parameters. */
final class HiddenUnits {
  private final int inputs;
  private final int count;
  private final int outputs;
  private final long incoming;
  private final long biases;
  private final long outgoing;

  /**
   * @param layer 0 for the first hidden one
   */
  HiddenUnits(MlpConfig config, int layer) {
    Layout layout = config.layout();
    inputs = config.widths().get(layer);
    count = config.widths().get(layer + 1);
    outputs = config.widths().get(layer + 2);
    incoming = layout.get("layers." + layer + ".weight").offset();
    biases = layout.get("layers." + layer + ".bias").offset();
    outgoing = layout.get("layers." + (layer + 1) + ".weight").offset();
  }

  /**
   * The architecture of a model whose units can be dropped.
   *
   * @throws IllegalArgumentException if it is another
   */
  static MlpConfig of(Model model) {
    if (!(model instanceof Mlp mlp)) {
      throw new IllegalArgumentException(
          "the model is no multilayer perceptron (expected model.kind = mlp: only there is a layer"
              + " a plain sum over units, of which half can stand for all)");
    }
    MlpConfig config = mlp.config();
    var hidden = config.widths().subList(1, config.layers());
    Require.argument(
        !hidden.isEmpty() && !hidden.contains(1),
        "model.mlp.hidden = %s (expected hidden layers of at least two units)",
        hidden);
    return config;
  }

  static Float32Vector copy(Float32Vector parameters) {
    Float32Vector copy = Float32Vector.allocate(parameters.length());
    copy.copyFrom(parameters);
    return copy;
  }

  int count() {
    return count;
  }

  /** The units that dropout keeps; they are the first. */
  int half() {
    return count / 2;
  }

  /**
   * Lets half of the units do the work of all, with the outgoing weights that the first half has in
   * {@code source}, scaled up. The outgoing weights of the others become 0.
   *
   * @param first of the units that do the work
   */
  void keepHalf(Float32Vector source, Float32Vector into, int first) {
    double scale = (double) count / half();
    for (int o = 0; o < outputs; o++) {
      long row = outgoing + (long) o * count;
      for (int unit = 0; unit < count; unit++) {
        boolean kept = unit >= first && unit < first + half();
        into.set(row + unit, kept ? scale * source.get(row + unit - first) : 0);
      }
    }
  }

  /** Copies the incoming weights and the biases of some consecutive units. */
  void copyIncoming(Float32Vector source, int from, Float32Vector into, int to, int units) {
    for (long i = 0; i < (long) units * inputs; i++) {
      into.set(incoming + (long) to * inputs + i, source.get(incoming + (long) from * inputs + i));
    }
    for (int i = 0; i < units; i++) {
      into.set(biases + to + i, source.get(biases + from + i));
    }
  }
}
