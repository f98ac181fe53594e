package org.estafette.training.record.summary;

/**
 * Staleness of the applied pushes: how many updates the global model received between a push's pull
 * and its application.
 *
 * @param mean over all applied pushes; 0 if there are none
 */
public record Staleness(double mean, long max) {
  public static final Staleness NONE = new Staleness(0, 0);
}
