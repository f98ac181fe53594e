package org.estafette.lab.experiment.model;

import static org.estafette.lab.experiment.model.ActivationPatterns.dot;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.notice.Require;
import org.hipparchus.linear.Array2DRowRealMatrix;
import org.hipparchus.linear.ArrayRealVector;
import org.hipparchus.linear.CholeskyDecomposition;
import org.hipparchus.linear.DecompositionSolver;
import org.hipparchus.linear.RealMatrix;

/**
 * Finds the best {@link ReluNetwork} of any width for a few points, by ADMM on a convex program
 * (Bai, Gautam and Sojoudi, arXiv 2201.01965). Each activation pattern D_i has one neuron v_i with
 * a positive output and one w_i with a negative output:
 *
 * <pre>
 * min ½‖Σ_i D_i·X·(v_i − w_i) − y‖² + β·Σ_i (‖v_i‖ + ‖w_i‖)
 * with (2D_i − I)·X·v_i ≥ 0 and (2D_i − I)·X·w_i ≥ 0
 * </pre>
 *
 * <p>In adversarial training each point may move within a box, and its largest error counts. The
 * constraints then hold at all corners of the box. The network is thus linear in it, and errs most
 * at a corner. Networks that bend within a box are not considered, so the optimum is an upper bound
 * on what any network can reach under attack.
 *
 * <p>With F for the predictions at the corners and G for the constraints, ADMM splits the problem
 * by v = u, s = G·u and r = F·u − y. The paper keeps the loss in the step for u instead, which only
 * works for the plain squared loss. The cost grows exponentially with the number of columns.
 *
 * <p>{@code estafette reproduce models} checks on eight points that the optimum agrees with its
 * dual bound to 10⁻¹², and that gradient descent never gets below it.
 */
public final class ConvexRelu {
  /** ADMM's penalty ρ. */
  private static final double RHO = 0.1;

  private static final double TOLERANCE = 1e-13;
  private static final int MAX_ITERATIONS = 1_000_000;
  private static final int CHECK_EVERY = 100;

  /**
   * What ADMM has found.
   *
   * @param network with the neurons v/√‖v‖ and the outputs ±√‖v‖
   * @param objective the convex program's, at the last iterate
   * @param lowerBound from the dual program: no feasible point has a lower objective
   * @param prediction the convex program's, at each corner of each point's box
   */
  public record Solution(
      ReluNetwork network,
      double objective,
      double lowerBound,
      List<Double> prediction,
      int patterns) {}

  private final double beta;
  private final int columns;
  private final int corners;
  private final int patterns;

  /** The corners of all boxes, point by point, and their labels. */
  private final double[][] x;

  private final double[] y;

  /** By neuron and corner: its row of F, and of G, is that corner times this factor. */
  private final double[][] f;

  private final double[][] g;

  // The split variables, and their dual variables divided by ρ.
  private final double[][] v;
  private final double[][] s;
  private final double[] r;
  private final double[][] lambda;
  private final double[][] nu;
  private final double[] mu;

  private ConvexRelu(double[][] points, double[] labels, double beta, double[] reach) {
    this.beta = beta;
    this.columns = reach.length;
    this.x =
        Arrays.stream(points).flatMap(p -> corners(p, reach).stream()).toArray(double[][]::new);
    this.corners = x.length / points.length;
    this.y = new double[x.length];
    Arrays.setAll(y, k -> labels[k / corners]);
    List<List<Integer>> usable =
        ActivationPatterns.of(x).stream().filter(this::isConstantInEachBox).toList();
    this.patterns = usable.size();
    this.f = new double[2 * patterns][x.length];
    this.g = new double[2 * patterns][x.length];
    for (int i = 0; i < f.length; i++) {
      for (int k = 0; k < x.length; k++) {
        g[i][k] = usable.get(i % patterns).get(k);
        f[i][k] = g[i][k] > 0 ? output(i) : 0;
      }
    }
    this.v = new double[f.length][columns];
    this.lambda = new double[f.length][columns];
    this.s = new double[f.length][x.length];
    this.nu = new double[f.length][x.length];
    this.r = new double[x.length];
    this.mu = new double[x.length];
  }

  /** The network with the least {@link ReluNetwork#objective}. */
  public static Solution solve(double[][] x, double[] y, double beta) {
    return solveUnderAttack(x, y, beta, new double[x[0].length]);
  }

  /**
   * Trains adversarially.
   *
   * @param reach by how much the attacker can move each column; 0 for a constant one
   */
  static Solution solveUnderAttack(double[][] x, double[] y, double beta, double[] reach) {
    Require.argument(
        x.length == y.length && beta > 0,
        "rows=%d, labels=%d, beta=%s (expected a label for each row, and beta > 0)",
        x.length,
        y.length,
        beta);
    return new ConvexRelu(x, y, beta, reach).iterate();
  }

  private static List<double[]> corners(double[] point, double[] reach) {
    List<double[]> corners = new ArrayList<>();
    corners.add(point.clone());
    for (int j = 0; j < reach.length; j++) {
      if (reach[j] != 0) {
        for (double[] low : List.copyOf(corners)) {
          double[] high = low.clone();
          low[j] -= reach[j];
          high[j] += reach[j];
          corners.add(high);
        }
      }
    }
    return corners;
  }

  private boolean isConstantInEachBox(List<Integer> pattern) {
    for (int k = 0; k < x.length; k++) {
      if (!pattern.get(k).equals(pattern.get(k - k % corners))) {
        return false;
      }
    }
    return true;
  }

  private double output(int neuron) {
    return neuron < patterns ? 1 : -1;
  }

  private Solution iterate() {
    DecompositionSolver system = new CholeskyDecomposition(system()).getSolver();
    for (int iteration = 1; ; iteration++) {
      double residual = update(system.solve(new ArrayRealVector(rightSide(), false)).toArray());
      if (iteration % CHECK_EVERY == 0) {
        Solution now = solution();
        boolean optimal = residual < TOLERANCE && now.objective() - now.lowerBound() < TOLERANCE;
        if (optimal || iteration >= MAX_ITERATIONS) {
          return now;
        }
      }
    }
  }

  /** I + FᵀF + GᵀG. */
  private RealMatrix system() {
    int size = f.length * columns;
    double[][] m = new double[size][size];
    for (int a = 0; a < size; a++) {
      m[a][a] = 1;
      for (int b = 0; b < size; b++) {
        int i = a / columns;
        int l = b / columns;
        for (int k = 0; k < x.length; k++) {
          double factor = f[i][k] * f[l][k] + (i == l ? g[i][k] * g[i][k] : 0);
          m[a][b] += factor * (x[k][a % columns] * x[k][b % columns]);
        }
      }
    }
    return new Array2DRowRealMatrix(m, false);
  }

  /** v − λ + Fᵀ(y + r − μ) + Gᵀ(s − ν). */
  private double[] rightSide() {
    double[] sum = new double[f.length * columns];
    for (int i = 0; i < f.length; i++) {
      for (int j = 0; j < columns; j++) {
        sum[i * columns + j] = v[i][j] - lambda[i][j];
      }
      for (int k = 0; k < x.length; k++) {
        double factor = f[i][k] * (y[k] + r[k] - mu[k]) + g[i][k] * (s[i][k] - nu[i][k]);
        for (int j = 0; j < columns; j++) {
          sum[i * columns + j] += factor * x[k][j];
        }
      }
    }
    return sum;
  }

  /** The steps for v, s and r and their dual variables; returns the largest move of the latter. */
  private double update(double[] u) {
    double residual = 0;
    double[] errors = new double[x.length];
    Arrays.setAll(errors, k -> mu[k] - y[k]);
    for (int i = 0; i < f.length; i++) {
      double[] neuron = Arrays.copyOfRange(u, i * columns, (i + 1) * columns);
      for (int k = 0; k < x.length; k++) {
        double activation = dot(x[k], neuron);
        errors[k] += f[i][k] * activation;
        s[i][k] = Math.max(0, g[i][k] * activation + nu[i][k]);
        residual = Math.max(residual, Math.abs(g[i][k] * activation - s[i][k]));
        nu[i][k] += g[i][k] * activation - s[i][k];
      }
      for (int j = 0; j < columns; j++) {
        lambda[i][j] += neuron[j];
      }
      double kept = Math.max(0, 1 - beta / (RHO * norm(lambda[i])));
      for (int j = 0; j < columns; j++) {
        v[i][j] = kept * lambda[i][j];
        lambda[i][j] -= v[i][j];
        residual = Math.max(residual, Math.abs(neuron[j] - v[i][j]));
      }
    }
    for (int first = 0; first < x.length; first += corners) {
      double limit = largestError(Arrays.copyOfRange(errors, first, first + corners));
      for (int k = first; k < first + corners; k++) {
        r[k] = Math.clamp(errors[k], -limit, limit);
        residual = Math.max(residual, Math.abs(errors[k] - r[k] - mu[k]));
        mu[k] = errors[k] - r[k];
      }
    }
    return residual;
  }

  /** The r that minimizes ½‖r‖∞² + (ρ/2)·‖r − errors‖² is the errors, clipped to this limit. */
  private static double largestError(double[] errors) {
    Arrays.setAll(errors, k -> Math.abs(errors[k]));
    Arrays.sort(errors);
    double limit = 0;
    double sum = 0;
    for (int clipped = 1; clipped <= errors.length; clipped++) {
      sum += errors[errors.length - clipped];
      limit = Math.max(limit, RHO * sum / (1 + RHO * clipped));
    }
    return limit;
  }

  private Solution solution() {
    List<ReluNetwork.Neuron> neurons = new ArrayList<>();
    double[] prediction = new double[x.length];
    double objective = 0;
    for (int i = 0; i < f.length; i++) {
      double root = Math.sqrt(norm(v[i]));
      if (root > 0) {
        double[] input = Arrays.stream(v[i]).map(weight -> weight / root).toArray();
        neurons.add(new ReluNetwork.Neuron(input, output(i) * root));
      }
      objective += beta * norm(v[i]);
      for (int k = 0; k < x.length; k++) {
        prediction[k] += f[i][k] * dot(x[k], v[i]);
      }
    }
    for (int first = 0; first < x.length; first += corners) {
      double worst = 0;
      for (int k = first; k < first + corners; k++) {
        worst = Math.max(worst, Math.abs(prediction[k] - y[k]));
      }
      objective += worst * worst / 2;
    }
    return new Solution(
        new ReluNetwork(neurons),
        objective,
        lowerBound(),
        Arrays.stream(prediction).boxed().toList(),
        patterns);
  }

  /**
   * The dual program: max −zᵀy − ½·Σ over the boxes of ‖z‖₁², with ‖F_iᵀz + G_iᵀm_i‖ ≤ β and m ≤ 0.
   * ADMM's z = ρμ and m = ρν are scaled down until they meet the constraints.
   */
  private double lowerBound() {
    double scale = RHO;
    for (int i = 0; i < f.length; i++) {
      double[] sum = new double[columns];
      for (int k = 0; k < x.length; k++) {
        for (int j = 0; j < columns; j++) {
          sum[j] += (f[i][k] * mu[k] + g[i][k] * Math.min(0, nu[i][k])) * x[k][j];
        }
      }
      scale = Math.min(scale, beta / norm(sum));
    }
    double bound = -scale * dot(mu, y);
    for (int first = 0; first < x.length; first += corners) {
      double length = scale * Arrays.stream(mu, first, first + corners).map(Math::abs).sum();
      bound -= length * length / 2;
    }
    return bound;
  }

  private static double norm(double[] a) {
    return Math.sqrt(dot(a, a));
  }
}
