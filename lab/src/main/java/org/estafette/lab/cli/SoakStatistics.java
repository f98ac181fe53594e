package org.estafette.lab.cli;

import java.io.PrintStream;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.algorithm.Refusal;
import org.estafette.lab.chaos.Verdict;

/** Adds up the results of all runs of one kind. */
final class SoakStatistics {
  private static final int SHOWN = 20;

  private final String kind;
  private final String work;
  private final Map<Refusal, Long> refused = new EnumMap<>(Refusal.class);
  private final Set<Long> bad = new TreeSet<>();
  private long faults;
  private long returns;
  private long done;

  /**
   * @param kind as on the command line
   * @param work the unit in which completed work is counted
   */
  SoakStatistics(String kind, String work) {
    this.kind = kind;
    this.work = work;
  }

  /** Adds a run, and prints it if it violates a guarantee. */
  void add(Verdict v, PrintStream out) {
    faults += v.faults();
    returns += v.returns();
    done += v.done();
    v.refused().forEach((reason, n) -> refused.merge(reason, (long) n, Long::sum));
    if (v.good()) {
      return;
    }
    bad.add(v.seed());
    if (bad.size() > SHOWN) {
      return;
    }
    out.println(
        "  seed "
            + v.seed()
            + (v.kind().isEmpty() ? "" : " (" + v.kind() + ")")
            + (v.finished() ? ":" : ": did not finish"));
    v.violations().forEach(x -> out.println("    " + x.guarantee() + " " + x.detail()));
    out.println("    again: estafette soak --kind " + kind + " --runs 1 --seed " + v.seed());
  }

  long faults() {
    return faults;
  }

  int bad() {
    return bad.size();
  }

  void print(String returning, PrintStream out) {
    out.printf(Locale.ROOT, "  faults     %,d; %s %,d times%n", faults, returning, returns);
    out.printf(Locale.ROOT, "  work       %,d %s%n", done, work);
    refused.forEach(
        (reason, n) -> out.printf(Locale.ROOT, "             %,d refused: %s%n", n, reason.key()));
    out.printf(
        Locale.ROOT, "  violations %s%n", bad.isEmpty() ? "none" : "in the runs of seeds " + bad);
  }

  Map<String, Object> json(String returning, String worked, String refusing) {
    Map<String, Long> reasons = new LinkedHashMap<>();
    refused.forEach((reason, n) -> reasons.put(reason.key(), n));
    Map<String, Object> v = new LinkedHashMap<>();
    v.put("faults", faults);
    v.put(returning, returns);
    v.put(worked, done);
    v.put(refusing, reasons);
    v.put("bad_seeds", bad);
    return v;
  }
}
