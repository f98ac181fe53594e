package org.estafette.lab.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.Refusal;
import org.estafette.history.Violation;
import org.estafette.memory.VectorPool;

/**
 * The outcome of a small run under random faults.
 *
 * @param kind method and pace; empty with a server
 * @param finished whether the run used up its budget
 * @param faults number of faults, apart from messages lost or duplicated at random
 * @param returns how often a new server took over; without a server, how often a worker came back
 *     or joined late
 * @param done pushes applied, including those that a restart undid; without a server, rounds that
 *     workers finished
 * @param refused pushes or messages refused, by reason
 * @param wasted local steps that overlapping workers started and abandoned
 * @param loss final loss, averaged over all functions
 * @param checks number of checks of each guarantee; only without a server
 * @param violations violated guarantees; empty if all is well
 */
public record Verdict(
    long seed,
    String kind,
    boolean finished,
    int faults,
    int returns,
    int done,
    Map<Refusal, Integer> refused,
    int wasted,
    double loss,
    Map<Violation.Guarantee, Long> checks,
    List<Violation> violations) {
  /** Whether the run finished without violating a guarantee. */
  public boolean good() {
    return finished && violations.isEmpty();
  }

  /** Adds a violation if the run has not returned all its vectors. */
  static List<Violation> withLeaks(List<Violation> violations, VectorPool pool) {
    List<Violation> all = new ArrayList<>(violations);
    if (pool.outstanding() != 0) {
      String detail = pool.outstanding() + " vectors were not released (expected 0)";
      all.add(new Violation(Violation.Guarantee.ACCOUNTED_FOR, Double.NaN, detail));
    }
    return all;
  }
}
