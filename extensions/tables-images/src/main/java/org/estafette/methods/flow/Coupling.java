package org.estafette.methods.flow;

import java.util.List;
import org.estafette.notice.Texts;

/**
 * An affine coupling layer of Real NVP (Dinh et al., arXiv 1605.08803). The features of the mask m
 * pass unchanged, and decide how the others are scaled and shifted:
 *
 * <pre>z = m ⊙ x + (1 − m) ⊙ (x ⊙ exp s(m ⊙ x) + t(m ⊙ x))</pre>
 *
 * s and t are linear layers with tanh between them, from D features to D.
 */
public final class Coupling implements FlowLayer {
  private final boolean[] mask;
  private final List<Dense> scale;
  private final List<Dense> shift;

  /**
   * @param mask true for the features that pass unchanged
   * @param scale the layers of s; none for s = 0
   * @param shift the layers of t; none for t = 0
   * @throws IllegalArgumentException if the sizes do not fit
   */
  public Coupling(boolean[] mask, List<Dense> scale, List<Dense> shift) {
    this.mask = mask.clone();
    this.scale = checked("scale", scale, mask.length);
    this.shift = checked("shift", shift, mask.length);
  }

  private static List<Dense> checked(String name, List<Dense> layers, int width) {
    int size = width;
    boolean fits = true;
    for (Dense layer : layers) {
      fits &= layer.inputs() == size;
      size = layer.outputs();
    }
    if (!fits || size != width) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s has weights of the shapes %s (expected layers that lead from %d features to %d)",
              name,
              layers.stream().map(l -> List.of(l.outputs(), l.inputs())).toList(),
              width,
              width));
    }
    return List.copyOf(layers);
  }

  @Override
  public int width() {
    return mask.length;
  }

  @Override
  public Pass newPass() {
    return new CouplingPass();
  }

  private final class CouplingPass implements Pass {
    private final Network s = new Network(scale);
    private final Network t = new Network(shift);

    @Override
    public void encode(double[] row) {
      s.forward(row);
      t.forward(row);
      for (int i = 0; i < row.length; i++) {
        if (!mask[i]) {
          row[i] = row[i] * StrictMath.exp(s.output[i]) + t.output[i];
        }
      }
    }

    @Override
    public void encode(double[] row, double[] gradient) {
      s.forward(row);
      t.forward(row);
      for (int i = 0; i < row.length; i++) {
        if (!mask[i]) {
          // Decoding is x = (z − t)·exp(−s).
          double factor = StrictMath.exp(s.output[i]);
          s.dOutput[i] = -gradient[i] * row[i];
          gradient[i] /= factor;
          t.dOutput[i] = -gradient[i];
          row[i] = row[i] * factor + t.output[i];
        }
      }
      s.addBackward(gradient);
      t.addBackward(gradient);
    }

    @Override
    public void decode(double[] row) {
      s.forward(row);
      t.forward(row);
      for (int i = 0; i < row.length; i++) {
        if (!mask[i]) {
          row[i] = (row[i] - t.output[i]) / StrictMath.exp(s.output[i]);
        }
      }
    }
  }

  /** s or t, with its activations. */
  private final class Network {
    final double[] output = new double[mask.length];

    /** Stays 0 for the features of the mask. */
    final double[] dOutput = new double[mask.length];

    private final List<Dense> layers;

    /** Index l is the input of layer l, and the last is the output. */
    private final double[][] values;

    private final double[][] gradients;

    Network(List<Dense> layers) {
      this.layers = layers;
      values = new double[layers.size() + 1][];
      gradients = new double[layers.size() + 1][];
      for (int l = 0; l < layers.size(); l++) {
        values[l] = new double[layers.get(l).inputs()];
        gradients[l] = new double[layers.get(l).inputs()];
      }
      values[layers.size()] = output;
      gradients[layers.size()] = dOutput;
    }

    void forward(double[] row) {
      for (int l = 0; l < layers.size(); l++) {
        double[] in = values[l];
        for (int i = 0; i < in.length; i++) {
          in[i] = l > 0 ? StrictMath.tanh(in[i]) : mask[i] ? row[i] : 0;
        }
        layers.get(l).apply(in, values[l + 1]);
      }
    }

    /** Adds the gradient that reaches the features of the mask from {@link #dOutput}. */
    void addBackward(double[] gradient) {
      for (int l = layers.size() - 1; l >= 0; l--) {
        double[] d = gradients[l];
        layers.get(l).backward(gradients[l + 1], d);
        for (int i = 0; i < d.length; i++) {
          if (l > 0) {
            d[i] *= 1 - values[l][i] * values[l][i];
          } else if (mask[i]) {
            gradient[i] += d[i];
          }
        }
      }
    }
  }
}
