package org.estafette.simulation.chain;

import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.estafette.algorithm.stage.chain.ChainLink;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Lease;
import org.estafette.simulation.DividedTime;
import org.estafette.simulation.Links;
import org.jspecify.annotations.Nullable;

/**
 * How long the rounds of a worker take that is a chain of stages, from sending out the parameters
 * to gathering Δ. The simulator must know that when a round begins, but computes it when it ends.
 * So each round is first rehearsed in a {@link VirtualChain} whose stages have {@link
 * DryStageWork}.
 */
public final class RehearsedTime implements DividedTime, AutoCloseable {

  private record Round(TrainOrder order, double begins, double slowness) {}

  private final VirtualChain chain;
  private final SimulatedStageFaults faults;
  private final LocalTrainer driver;
  private final Supplier<Lease> leases;

  /** The seconds that each stage was busy in the rounds before the one on the chain's clock. */
  private final double[] earlierBusy;

  private double earlierSeconds;
  private long round = -1;
  private @Nullable Round current;

  /** Whether a slowdown has begun since the current round was timed. */
  private boolean changed;

  private OptionalInt lost = OptionalInt.empty();

  /**
   * @param stages creates stages with dry work
   * @param driver creates a trainer on a link; it reads the chain's data, and has no side effects
   * @param times the time of the operations in each round
   * @param leases supplies vectors of the model's length
   */
  public RehearsedTime(
      ChainPlan plan,
      VirtualChain.Stages stages,
      Function<ChainLink, LocalTrainer> driver,
      LongFunction<OperationTime> times,
      Links links,
      SimulatedStageFaults faults,
      Supplier<Lease> leases) {
    this.chain =
        new VirtualChain(
            plan, stages, (s, operation) -> times.apply(round).seconds(s, operation), links);
    this.driver = driver.apply(chain);
    this.faults = faults;
    this.leases = leases;
    this.earlierBusy = new double[plan.size()];
  }

  @Override
  public int parts() {
    return earlierBusy.length;
  }

  /** Measures the round on the first batches of the first shard. */
  @Override
  public double seconds(long round, int steps) {
    return seconds(round, new TrainOrder(steps, 0, 0, 0, 1), 0, 1);
  }

  @Override
  public double seconds(long number, TrainOrder order, double begins, double slowness) {
    current = new Round(order, begins, slowness);
    changed = false;
    if (number != round) {
      earlierSeconds += chain.now();
      Arrays.setAll(earlierBusy, s -> earlierBusy[s] + chain.busySeconds(s));
      round = number;
    }
    // Counting from 0 gives a resumed run the same rounding.
    chain.resetClock();
    faults.applyTo(chain, begins);
    try (Lease parameters = leases.get()) {
      driver.loadShared(parameters);
    }
    driver.train(order, () -> false);
    driver.finishRound(leases).close();
    return chain.now() * slowness;
  }

  @Override
  public @Nullable End changedEnd(long number) {
    Round r = current;
    if (!changed || r == null || number != round) {
      return null;
    }
    double seconds = seconds(number, r.order(), r.begins(), r.slowness());
    return new End(r.begins() + seconds, seconds);
  }

  @Override
  public void slow(int stage, double from, double until, double factor) {
    faults.add(stage, from, until, factor);
    changed = true;
  }

  /** The share of all rounds so far in which a stage computes; NaN before the first. */
  public double busyShare(int stage) {
    return (earlierBusy[stage] + chain.busySeconds(stage)) / (earlierSeconds + chain.now());
  }

  @Override
  public void kill(int stage, boolean forGood) {
    faults.killed(stage, forGood);
    if (forGood) {
      lost = OptionalInt.of(stage);
    }
  }

  /** The stage that a fault has killed for good; the worker's next chain must do without it. */
  public OptionalInt lost() {
    return lost;
  }

  @Override
  public void close() {
    driver.close();
  }
}
