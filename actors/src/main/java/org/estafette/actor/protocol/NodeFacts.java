package org.estafette.actor.protocol;

import java.security.SecureRandom;
import org.estafette.training.record.PlainText;

/**
 * What a worker says about its machine, mostly for display. The facts are unverified, so each text
 * is made one short, plain line, also when it is read from the network.
 *
 * @param host the machine's name
 * @param hardware for example "8 cores, 32 GB, RTX 3060"
 * @param route how its tensors travel, for example "TLS" or "UDP, packets of 1248 bytes"
 * @param ownData whether it trains on data of its own, and not on the run's
 * @param validates whether the worker answers {@link WorkerMessage.ForScorer}
 * @param dividesSteps whether it trains on any samples that an order names, and not only on whole
 *     steps
 * @param refusesFaults whether its node ignores injected faults
 * @param process a random number that all nodes of one process share, and that only the run learns;
 *     0 for none
 */
public record NodeFacts(
    String host,
    String hardware,
    String route,
    boolean ownData,
    boolean validates,
    boolean dividesSteps,
    boolean refusesFaults,
    long process) {

  private static final long THIS_PROCESS = new SecureRandom().nextLong() | 1;

  /** Facts of a worker in this process that does not validate, and takes only whole steps. */
  public NodeFacts(String host, String hardware, String route, boolean ownData) {
    this(host, hardware, route, ownData, false, false, false, THIS_PROCESS);
  }

  public NodeFacts {
    host = PlainText.line(host, PlainText.NAME);
    hardware = PlainText.line(hardware, 100);
    route = PlainText.line(route, 60);
  }

  public NodeFacts noting(String remark) {
    return new NodeFacts(
        host,
        hardware,
        route + ", " + remark,
        ownData,
        validates,
        dividesSteps,
        refusesFaults,
        process);
  }

  public NodeFacts dividingSteps() {
    return new NodeFacts(host, hardware, route, ownData, validates, true, refusesFaults, process);
  }

  public NodeFacts validating() {
    return new NodeFacts(
        host, hardware, route, ownData, true, dividesSteps, refusesFaults, process);
  }

  public NodeFacts refusingFaults() {
    return new NodeFacts(host, hardware, route, ownData, validates, dividesSteps, true, process);
  }

  /** Whether both facts come from one process, as when a member has become a guest. */
  public boolean sharesProcessWith(NodeFacts other) {
    return process != 0 && process == other.process;
  }
}
