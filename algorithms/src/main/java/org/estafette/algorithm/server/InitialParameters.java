package org.estafette.algorithm.server;

import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.Pull;
import org.estafette.memory.Float32Vector;

/**
 * Parameters that every node can compute, such as random weights from the seed. A worker on a slow
 * link offers them in its pull, and then gets the difference from them instead of whole parameters.
 * Nobody keeps them, because they are rarely needed and as large as the model.
 *
 * <p>The offer stands among the pull's codecs, where earlier releases ignore it.
 *
 * <p>A worker with a codec offers the initial parameters if whole ones would take more than a
 * second, and gets the difference in 4 bits. A node that has not measured its link does so from 4
 * MB on, and asks for exact parameters if the link proves fast.
 *
 * <p>Only a script knows how it makes its parameters. Its worker offers those that it has before
 * its first round, which are the run's if all scripts use one seed or load one file.
 */
public final class InitialParameters {
  /** The base of an answer that is a difference from them. */
  public static final long BASE = -1;

  private static final String OF_SEED = "initial:";
  private static final String OF_SCRIPT = "script:";

  private final String prefix;
  private final Supplier<Optional<Float32Vector>> values;
  private final Supplier<String> digest;

  private InitialParameters(
      String prefix, Supplier<Optional<Float32Vector>> values, Supplier<String> digest) {
    this.prefix = prefix;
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
    return new InitialParameters(OF_SEED, () -> Optional.of(values.get()), digest);
  }

  /**
   * Parameters that a worker has only until it trains.
   *
   * @param values gives a new vector; empty once they are gone
   * @param digest empty once they are gone
   */
  public static InitialParameters ofScript(
      Supplier<Optional<Float32Vector>> values, Supplier<String> digest) {
    return new InitialParameters(OF_SCRIPT, values, digest);
  }

  /** Whether a worker that has trained can still make them. */
  public boolean lasts() {
    return prefix.equals(OF_SEED);
  }

  public Optional<Float32Vector> values() {
    return values.get();
  }

  public Optional<String> offer() {
    return Optional.of(digest.get()).filter(known -> !known.isEmpty()).map(prefix::concat);
  }

  /** Whether a pull has offered any that follow from a seed. */
  static boolean offersSeed(Pull pull) {
    return pull.codecs().stream().anyMatch(codec -> codec.startsWith(OF_SEED));
  }

  /** Whether a pull has offered just these. Nothing is computed unless it has offered any. */
  public boolean offeredBy(Pull pull) {
    return pull.codecs().stream()
        .anyMatch(c -> c.startsWith(prefix) && offer().equals(Optional.of(c)));
  }
}
