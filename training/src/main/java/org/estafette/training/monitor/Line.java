package org.estafette.training.monitor;

/**
 * The way between the coordinator and a worker, as it is when nobody else uses it.
 *
 * @param bytesPerSecond the harmonic mean of both directions; infinite beside the coordinator
 * @param roundTrip the seconds of a short message and its answer
 */
public record Line(double bytesPerSecond, double roundTrip) {}
