package org.estafette.algorithm.server;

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
 * @param values computes a new vector
 * @param digest of that vector, which proves that both sides compute the same
 */
public record InitialParameters(Supplier<Float32Vector> values, Supplier<String> digest) {

  /** The base of an answer that is a difference from them. */
  static final long BASE = -1;

  private static final String OFFER = "initial:";

  String offer() {
    return OFFER + digest.get();
  }

  /** Whether a pull has offered just these. Nothing is computed unless it has offered any. */
  boolean offeredBy(Pull pull) {
    return pull.codecs().stream().anyMatch(c -> c.startsWith(OFFER) && c.equals(offer()));
  }
}
