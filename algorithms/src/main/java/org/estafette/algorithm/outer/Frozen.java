package org.estafette.algorithm.outer;

import java.util.ArrayList;
import java.util.List;
import org.estafette.memory.Coverage;
import org.estafette.memory.FlatVector;

/**
 * Keeps some parameters bit-identical through outer steps, in x and in the optimizer's vectors.
 * They are saved before each step and restored after it, which works with every rule.
 */
public final class Frozen {
  private final Coverage parameters;
  private final List<FlatVector> aside;

  public Frozen(Coverage parameters) {
    this(parameters, new ArrayList<>());
  }

  private Frozen(Coverage parameters, List<FlatVector> aside) {
    this.parameters = parameters;
    this.aside = aside;
  }

  /**
   * Freezes other parameters instead. The buffers are reused, since only a garbage collection would
   * free them.
   */
  public Frozen replacedBy(Coverage others) {
    return new Frozen(others, aside);
  }

  /** Applies one push to the other parameters. */
  public void step(OuterOptimizer outer, FlatVector x, FlatVector push, double weight) {
    if (outer instanceof AveragingOuter averaging) {
      // The running mean must follow the frozen parameters, too.
      averaging.follow(x, rule -> step(rule, x, push, weight));
      return;
    }
    List<FlatVector> vectors = new ArrayList<>(outer.vectors().values());
    vectors.removeIf(vector -> vector.length() != x.length());
    vectors.add(x);
    for (int v = 0; v < vectors.size(); v++) {
      if (v == aside.size()) {
        aside.add(vectors.get(v).precision().zeros(parameters.size()));
      } else if (aside.get(v).length() < parameters.size()) {
        aside.set(v, vectors.get(v).precision().zeros(parameters.size()));
      }
      parameters.gather(vectors.get(v), aside.get(v));
    }
    outer.apply(x, new FlatVector[] {push}, new double[] {weight}, 1);
    for (int v = 0; v < vectors.size(); v++) {
      parameters.scatter(aside.get(v), vectors.get(v));
    }
  }
}
