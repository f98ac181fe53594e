package org.estafette.algorithm.server;

import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.Pull;
import org.estafette.memory.Float32Vector;

/**
 * Parameters that every node can compute, such as random weights from the seed. A worker on a slow
 * link says in its pull that it has them, and then gets only the model's difference from them. No
 * node stores them, because they are rarely needed and as large as the model.
 *
 * <p>A worker with a codec offers the initial parameters if whole ones would take more than a
 * second, and gets the difference in 4 bits. A node that has not measured its link does so from 4
 * MB on, and asks for exact parameters if the link proves fast.
 *
 * <p>The initial parameters of a script cannot be recomputed. Its worker offers the parameters that
 * it has before its first round, which equal the run's if all scripts use one seed or load one
 * file.
 */
public final class InitialParameters {
  /** The base version of an answer that is a difference from the initial parameters. */
  public static final long BASE = -1;

  private final boolean ofSeed;
  private final Supplier<Optional<Float32Vector>> values;
  private final Supplier<String> digest;

  private InitialParameters(
      boolean ofSeed, Supplier<Optional<Float32Vector>> values, Supplier<String> digest) {
    this.ofSeed = ofSeed;
    this.values = values;
    this.digest = digest;
  }

  /**
   * Parameters that can be made at any time.
   *
   * @param values computes a new vector
   * @param digest of that vector, which proves that both sides compute the same
   */
  public static InitialParameters ofSeed(Supplier<Float32Vector> values, Supplier<String> digest) {
    return new InitialParameters(true, () -> Optional.of(values.get()), digest);
  }

  /**
   * Parameters that a worker has only until it trains.
   *
   * @param values gives a new vector; empty once they are gone
   * @param digest empty once they are gone
   */
  public static InitialParameters ofScript(
      Supplier<Optional<Float32Vector>> values, Supplier<String> digest) {
    return new InitialParameters(false, values, digest);
  }

  /** Whether a worker can still compute these parameters after it has trained. */
  public boolean lasts() {
    return ofSeed;
  }

  public Optional<Float32Vector> values() {
    return values.get();
  }

  public Optional<Pull.Initial> offer() {
    return Optional.of(digest.get())
        .filter(known -> !known.isEmpty())
        .map(known -> new Pull.Initial(ofSeed, known));
  }

  /** Whether the offer names these parameters. The costly digest is compared last. */
  public boolean areIn(Pull.Offer offer) {
    Pull.Initial theirs = offer.initial();
    return theirs != null && theirs.ofSeed() == ofSeed && offer().equals(Optional.of(theirs));
  }
}
