package org.estafette.algorithm.train;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import org.estafette.algorithm.model.Model;

/** The means of a model's figures over the batches of a round. A batch allocates nothing. */
public final class FigureTally implements ObjDoubleConsumer<String> {
  private final String[] names = new String[Figures.MOST];
  private final double[] sums = new double[Figures.MOST];
  private final double[] weights = new double[Figures.MOST];
  private int count;
  private int terms;

  public void clear() {
    Arrays.fill(sums, 0);
    Arrays.fill(weights, 0);
  }

  /** Adds the figures of the model's latest batch, whose loss has so many terms. */
  void add(Model model, int ofBatch) {
    terms = ofBatch;
    model.reportFigures(this);
  }

  /** Adds the figures of a step, in a round whose steps all count the same. */
  public void add(Map<String, Double> ofStep) {
    terms = 1;
    ofStep.forEach(this::accept);
  }

  @Override
  public void accept(String name, double value) {
    int i = 0;
    while (i < count && !names[i].equals(name)) {
      i++;
    }
    if (i == count) {
      Figures.check(name, count);
      names[count++] = name;
    }
    if (Double.isFinite(value)) {
      sums[i] += terms * value;
      weights[i] += terms;
    }
  }

  public Map<String, Double> means() {
    if (count == 0) {
      return Map.of();
    }
    Map<String, Double> means = new HashMap<>();
    for (int i = 0; i < count; i++) {
      if (weights[i] > 0) {
        means.put(names[i], sums[i] / weights[i]);
      }
    }
    return means;
  }
}
