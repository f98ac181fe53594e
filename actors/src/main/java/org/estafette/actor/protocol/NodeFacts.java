package org.estafette.actor.protocol;

/**
 * What a worker says about its machine, for display only.
 *
 * @param host the machine's name
 * @param hardware for example "8 cores, 32 GB, RTX 3060"
 * @param route how its tensors travel, for example "TLS" or "UDP, packets of 1248 bytes"
 * @param ownData whether it trains on data of its own, and not on the run's
 */
public record NodeFacts(String host, String hardware, String route, boolean ownData) {}
