package org.estafette.algorithm.train;

/** A scorer that has the validation data at hand, and so can cover all of it. */
public interface LocalScorer extends Scorer {
  /** As {@link #score}, but with enough batches it covers every token or row exactly once. */
  Measurement measure(long batches);
}
