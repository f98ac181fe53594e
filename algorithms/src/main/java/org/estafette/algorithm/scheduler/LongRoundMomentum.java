package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.LEAST_OTHERS;
import static org.estafette.algorithm.scheduler.Constants.LONG_ROUND;
import static org.estafette.algorithm.scheduler.Constants.MOMENTUM;

import java.util.Map;
import java.util.function.Supplier;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.kernel.LinearStep;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Gives a run with plain outer steps the momentum of {@link DelayedNesterov} for as long as slow
 * links make rounds long. Short rounds get none, because the workers' own momentum spans them, and
 * they need no vectors.
 *
 * <p>The paper refreshes the momentum after N pushes. Here workers come and go and count unequally,
 * so it is refreshed after each turn, in which the pushes' shares of all weights add up to 1.
 */
public final class LongRoundMomentum {
  private static final String VECTOR = "long-round-momentum";
  private static final String START = "long-round-start";

  /** Keeps rounding errors from prolonging a turn. */
  private static final double WHOLE = 1 - 1e-6;

  /** What a simulation saves besides the vectors. */
  public record Turn(double shares, double steps, double squares, double decay) {}

  private double shares;
  private double steps;
  private double squares;
  private double decay;
  private @Nullable FlatVector momentum;

  /** The parameters with which the turn began. */
  private @Nullable FlatVector start;

  /** Counts a push that has this share of all weights. */
  void pushed(int localSteps, double share) {
    shares += share;
    steps += share * localSteps;
    squares += share * share;
  }

  /** The factor on all pushes, which leaves room for the momentum. */
  double rate() {
    return 1 - decay;
  }

  /** Follows each outer step of an asynchronous server. */
  public void afterPushes(Supplier<FlatVector> parameters) {
    if (shares >= WHOLE) {
      endTurn(parameters);
    }
  }

  /**
   * Follows the outer step of a synchronous round.
   *
   * @param parameters is asked only while there is momentum
   */
  public void endTurn(Supplier<FlatVector> parameters) {
    if (decay > 0 && momentum != null && start != null) {
      FlatVector x = parameters.get();
      // The pushes are in x already, and how far they have moved it is the rule's buffer.
      start.axpy(-1, x);
      LinearStep renewal = new DelayedNesterov(1, decay, 1, 0).step(0, 0);
      momentum.scale(renewal.decay());
      momentum.axpy(renewal.intoMomentum(), start);
      x.axpy(-renewal.fromMomentum(), momentum);
    }
    // The mean of one or two workers is too noisy to be worth following.
    double others = 1 - squares / shares;
    boolean paused = decay == 0;
    decay = steps >= LONG_ROUND * shares && others > LEAST_OTHERS ? MOMENTUM * others : 0;
    shares = 0;
    steps = 0;
    squares = 0;
    if (decay > 0) {
      FlatVector x = parameters.get();
      if (momentum == null || start == null) {
        momentum = x.precision().zeros(x.length());
        start = x.precision().zeros(x.length());
      } else if (paused) {
        momentum.fill(0);
      }
      start.copyFrom(x);
    }
  }

  /** Whether a state may have a vector of this name or lack it. */
  public static boolean owns(String name) {
    return name.equals(VECTOR) || name.equals(START);
  }

  /** Adds the vectors that are in use. */
  public void addTo(Map<String, FlatVector> vectors) {
    if (decay > 0 && momentum != null && start != null) {
      vectors.put(VECTOR, momentum);
      vectors.put(START, start);
    }
  }

  /** Takes copies of the vectors that were saved. */
  public void restore(Map<String, FlatVector> vectors) {
    momentum = copy(vectors.get(VECTOR));
    start = copy(vectors.get(START));
  }

  void restore(Turn saved) {
    shares = saved.shares();
    steps = saved.steps();
    squares = saved.squares();
    decay = saved.decay();
  }

  private static @Nullable FlatVector copy(@Nullable FlatVector saved) {
    if (saved == null) {
      return null;
    }
    FlatVector copy = saved.precision().zeros(saved.length());
    copy.copyFrom(saved);
    return copy;
  }

  Turn state() {
    return new Turn(shares, steps, squares, decay);
  }
}
