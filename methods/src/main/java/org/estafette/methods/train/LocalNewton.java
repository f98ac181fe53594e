package org.estafette.methods.train;

import com.google.auto.service.AutoService;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.train.InnerOptimizerProvider;
import org.estafette.algorithm.train.InnerOptimizers;
import org.estafette.algorithm.train.Losses;
import org.estafette.algorithm.train.PortableOptimizer;
import org.estafette.algorithm.train.RoundStages;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * Second-order steps by conjugate gradients (Bischoff et al., arXiv 2109.02388). A local step costs
 * one gradient, as with other optimizers: a Newton step with q iterations takes q + 1 of them.
 *
 * <pre>
 * local direction   u ← u − CG(∇²fₖ(u) + ridge, ∇fₖ(u)), several times;  pₖ = u − x
 * global direction  pₖ = −CG(∇²fₖ(x) + ridge, mean ∇f(x)), as in GIANT (arXiv 1709.03528)
 * global search     x ← x + μ·mean p, with the μ of a grid that has the lowest mean loss
 * </pre>
 *
 * <p>The workers' gradients and losses for it take one more exchange each. {@code inner.rate} is
 * not used. Hessian-vector products are finite differences of gradients.
 *
 * @param globalDirection whether all workers use the mean gradient
 * @param search who chooses the length of the step
 * @param iterations q
 * @param ridge added to the Hessian's diagonal
 * @param grid values of μ; with 0 among them, a global search never ends at a larger loss
 */
public record LocalNewton(
    boolean globalDirection, Search search, int iterations, double ridge, double[] grid)
    implements PortableOptimizer {
  /** Who chooses the length of the step. */
  public enum Search {
    NONE,
    /** Each worker for its own step. */
    LOCAL,
    /** The server for the mean step. */
    GLOBAL
  }

  public LocalNewton {
    InnerOptimizers.aboveZero("iterations", iterations);
    InnerOptimizers.atLeastZero("ridge", ridge);
    grid = grid.clone();
  }

  /** 0 and 4, 2, … 2⁻⁷. */
  public static double[] defaultGrid() {
    double[] grid = new double[11];
    for (int i = 1; i < grid.length; i++) {
      grid[i] = Math.pow(2, 3 - i);
    }
    return grid;
  }

  private int phases() {
    return 1 + (globalDirection ? 1 : 0) + (search == Search.GLOBAL ? 1 : 0);
  }

  /** The parameters at the start of a round that takes several exchanges. */
  @Override
  public int moments() {
    return phases() > 1 ? 1 : 0;
  }

  @Override
  public int scratch() {
    return 6;
  }

  @Override
  public boolean choosesGradients() {
    return true;
  }

  @Override
  public Step on(Vectors vectors) {
    return new Steps(vectors);
  }

  private final class Steps implements Step {

    private final Losses losses;
    private final FlatVector x;
    private final FlatVector gradient;
    private final FlatVector start;
    private final FlatVector solution;
    private final FlatVector residual;
    private final FlatVector direction;
    private final FlatVector product;
    private final FlatVector shifted;

    /** Whether a round has begun. */
    private final double[] begun = new double[1];

    Steps(Vectors vectors) {

      this.losses = vectors.losses();
      this.x = vectors.x();
      this.gradient = vectors.gradient();
      this.solution = vectors.scratch().get(0);
      this.residual = vectors.scratch().get(1);
      this.direction = vectors.scratch().get(2);
      this.product = vectors.scratch().get(3);
      this.shifted = vectors.scratch().get(4);
      this.start =
          vectors.moments().isEmpty() ? vectors.scratch().get(5) : vectors.moments().getFirst();
    }

    @Override
    public double[] numbers() {
      return begun;
    }

    @Override
    public void apply(double rate, long step, double gradientScale) {
      throw new IllegalStateException("a single step (expected whole rounds)");
    }

    @Override
    public TrainedRound exchange(TrainOrder order) {
      long batch = order.shardStep();
      double loss;
      if (order.phase() == 0) {
        start.copyFrom(x);
        begun[0] = 1;
        loss = globalDirection ? meanGradient(batch, order.steps()) : newtonSteps(order);
      } else if (begun[0] == 0) {
        loss = Double.NaN; // A reset has discarded this round's starting point.
      } else if (order.phase() == 1 && globalDirection) {
        loss = solveForMeanGradient(batch);
      } else {
        loss = evaluateGrid(batch);
      }
      return new TrainedRound(order.steps(), 0, loss, loss, 0);
    }

    private double meanGradient(long first, int batches) {
      residual.fill(0);
      double loss = 0;
      double divisor = losses.divisor(first, batches);
      for (int b = 0; b < batches; b++) {
        double weight = losses.weight(first + b);
        loss += weight * losses.gradient(first + b, x, gradient) / divisor;
        residual.axpy(weight / divisor, gradient);
      }
      gradient.copyFrom(residual);
      return loss;
    }

    private double newtonSteps(TrainOrder order) {
      double first = Double.NaN;
      int count = Math.max(1, order.steps() / (iterations + 1));
      for (int s = 0; s < count; s++) {
        long batch = order.shardStep() + (long) s * (iterations + 1);
        double loss = losses.gradient(batch, x, gradient);
        first = s == 0 ? loss : first;
        residual.copyFrom(gradient);
        solve(batch);
        x.axpy(-1, solution);
      }
      gradient.difference(start, x);
      if (search == Search.LOCAL) {
        gradient.scale(best(order.shardStep(), gradient));
        // The worker continues from here if it does not wait for the server's answer.
        x.copyFrom(start);
        x.axpy(-1, gradient);
      }
      return first;
    }

    /** The direction for the mean gradient, which arrives in x. */
    private double solveForMeanGradient(long batch) {
      residual.copyFrom(x);
      x.copyFrom(start);
      double loss = losses.gradient(batch, x, gradient);
      solve(batch);
      if (search == Search.LOCAL) {
        solution.scale(best(batch, solution));
      }
      gradient.copyFrom(solution);
      return loss;
    }

    /** Solves (∇²f(x) + ridge)·solution = residual; the gradient must be that at x. */
    private void solve(long batch) {
      solution.fill(0);
      direction.copyFrom(residual);
      double square = residual.squaredNorm();
      double tolerance = 1e-30 * square;
      for (int i = 0; i < iterations && square > tolerance; i++) {
        multiply(batch);
        double curvature = direction.dot(product);
        if (!(curvature > 0)) {
          if (i == 0) {
            solution.copyFrom(residual); // No positive curvature: fall back to the gradient.
          }
          return;
        }
        solution.axpy(square / curvature, direction);
        residual.axpy(-square / curvature, product);
        double next = residual.squaredNorm();
        direction.scale(next / square);
        direction.axpy(1, residual);
        square = next;
      }
    }

    /** product ← (∇²f(x) + ridge)·direction. */
    private void multiply(long batch) {
      double length =
          InnerOptimizers.DIFFERENCE
              * Math.sqrt(x.length() / Math.max(direction.squaredNorm(), 1e-300));
      shifted.copyFrom(x);
      shifted.axpy(length, direction);
      losses.gradient(batch, shifted, product);
      product.axpy(-1, gradient);
      product.scale(1 / length);
      product.axpy(ridge, direction);
    }

    /** The μ that minimizes the loss at x − μ·step. */
    private double best(long batch, FlatVector step) {
      double minLoss = Double.POSITIVE_INFINITY;
      double best = 0;
      for (double mu : grid) {
        double loss = loss(batch, mu, step);
        if (loss < minLoss) {
          minLoss = loss;
          best = mu;
        }
      }
      return best;
    }

    private double loss(long batch, double mu, FlatVector step) {
      shifted.copyFrom(start);
      shifted.axpy(-mu, step);
      return losses.loss(batch, shifted);
    }

    /** Answers with the losses for all μ; the mean step arrives in x. */
    private double evaluateGrid(long batch) {
      gradient.fill(0);
      double loss = losses.loss(batch, start);
      for (int i = 0; i < grid.length; i++) {
        double candidate = loss(batch, grid[i], x);
        // A step that is far too long may give infinity, which would look like a broken worker.
        gradient.set(i, Double.isFinite(candidate) ? Math.min(candidate, 1e30) : 1e30);
      }
      return loss;
    }
  }

  /** Broadcasts the mean gradient and the mean step, and chooses the step length. */
  private final class Server implements RoundStages {
    private final FlatVector question;

    Server(long length, Precision precision) {
      Require.argument(
          search != Search.GLOBAL || length >= grid.length,
          "line search over %d step lengths with %d parameters (expected at least one"
              + " parameter per step length)",
          grid.length,
          length);
      this.question = precision.zeros(length);
    }

    @Override
    public int count() {
      return phases();
    }

    @Override
    public int steps(int phase, int localSteps) {
      boolean searches = search == Search.GLOBAL && phase == phases() - 1;
      boolean solves = globalDirection && phase == 1;
      // A loss takes about half as long as a gradient.
      return searches
          ? Math.min(localSteps, grid.length / 2)
          : solves ? Math.min(localSteps, iterations + 1) : localSteps;
    }

    @Override
    public FlatVector broadcast(int phase) {
      return question;
    }

    @Override
    public FlatVector reduce(int phase, long round, FlatVector parameters, FlatVector mean) {
      if (phase == phases() - 1 && search == Search.GLOBAL) {
        int best = 0;
        for (int i = 1; i < grid.length; i++) {
          best = mean.get(i) < mean.get(best) ? i : best;
        }
        question.scale(grid[best]);
        return question;
      }
      question.copyFrom(mean);
      return mean;
    }

    @Override
    public SequencedMap<String, FlatVector> vectors() {
      return new LinkedHashMap<>(Map.of("question", question));
    }
  }

  /** The server's side; empty if a round is one exchange. */
  public Optional<RoundStages> server(long length, Precision precision) {
    return phases() > 1 ? Optional.of(new Server(length, precision)) : Optional.empty();
  }

  @AutoService(InnerOptimizerProvider.class)
  public static final class Provider implements InnerOptimizerProvider {
    private static final Option<Search> SEARCH =
        Option.choice(
            "search",
            Search.LOCAL,
            "Who chooses the length of a step: \"none\", each worker (\"local\") or, for one more"
                + " exchange, the server (\"global\").");
    private static final Option<Integer> ITERATIONS =
        Option.integer(
            "solver-iterations", 9, Range.within(1, 1000), "Conjugate-gradient iterations.");
    private static final Option<Double> RIDGE =
        Option.number(
            "ridge",
            1e-3,
            Range.atLeast(0),
            "Added to the Hessian's diagonal: larger values shorten steps. Small batches need"
                + " 1 or more.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "newton",
          "Second-order steps; does not use rate.",
          InnerOptimizers.GLOBAL,
          SEARCH,
          ITERATIONS,
          RIDGE);
    }

    @Override
    public LocalNewton create(OptionValues options) {
      return new LocalNewton(
          options.get(InnerOptimizers.GLOBAL),
          options.get(SEARCH),
          options.get(ITERATIONS),
          options.get(RIDGE),
          defaultGrid());
    }

    @Override
    public Optional<RoundStages> stages(OptionValues options, long length, Precision precision) {
      // Models have at least 16 elements; the configuration check calls this before the size is
      // known.
      return create(options).server(Math.max(length, 16), precision);
    }
  }
}
