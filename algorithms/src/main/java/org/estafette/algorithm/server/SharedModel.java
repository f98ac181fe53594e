package org.estafette.algorithm.server;

import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntConsumer;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * The model that a server's workers share, with its outer optimizer. The server decides which
 * pushes count and who trains how many steps. The model decides which parameters a worker gets, and
 * what a push does to them. Only the server's thread uses it.
 */
public interface SharedModel extends AutoCloseable {
  /** Parameters of a push's length, by which the server judges pushes. */
  FlatVector parameters();

  /** The length and precision of the {@link #parameters}, without applying pending changes. */
  default ReadableVector shape() {
    return parameters();
  }

  void shareParameters();

  default @Nullable Lease lend(FlatVector vector) {
    return null;
  }

  /** Called when the server starts, after any {@link #restore}. */
  default void start() {}

  /** Whether a push may cover only some of the parameters. */
  boolean takesParts();

  /** Null unless the model accepts pushes whose values travel in the direct exchange. */
  default @Nullable OutlinedPushes outlined() {
    return null;
  }

  /** Whether a push can only be applied if the server knows its round, and so its shard. */
  boolean needsRound();

  boolean sameParameters(int shard, int other);

  /**
   * The shard of a worker's next round.
   *
   * @param progress steps taken or assigned on each shard
   * @param uniform the round's random number, from 0 to 1
   */
  int chooseShard(Workers.Worker worker, Workers workers, long[] progress, double uniform);

  /** The parameters with which a worker trains that shard; the caller owns the lease. */
  Lease read(PeerId worker, int shard, long version, Effects effects);

  default void forget(PeerId worker) {}

  /** Drops the copies that {@link #read} shares, after a change that made no new version. */
  default void dropCopies() {}

  /**
   * The part of an asynchronous push's weight that is the same for all parameters.
   *
   * @param amongAll the weight that it has among all workers of the run
   */
  double commonWeight(double amongAll);

  /**
   * Applies asynchronous pushes in order.
   *
   * @param weights at least one for each push; overwritten with the weights that were used
   * @param applied receives the index of each push once it is in the model, and discards the push
   */
  void apply(
      List<PseudoGradient> pushes,
      double[] weights,
      Workers workers,
      Effects effects,
      IntConsumer applied);

  /** Takes the outer step of a synchronous round, and returns the weights that the pushes had. */
  double[] step(
      List<PseudoGradient> pushes, RoundWeights weights, Workers workers, Effects effects);

  long counter(long version);

  /** A new map for {@link ServerState#vectors}; the vectors are not copied. */
  SequencedMap<String, FlatVector> vectors();

  default @Nullable ModelState state() {
    return null;
  }

  /**
   * Continues from a saved state, whose vectors the server has compared with {@link #vectors}.
   *
   * @throws IllegalArgumentException if it does not fit
   */
  void restore(ServerState saved);

  @Override
  void close();
}
