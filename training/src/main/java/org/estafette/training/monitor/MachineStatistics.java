package org.estafette.training.monitor;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.training.record.summary.AnswerShares;

/** Adds up the rounds of one machine's workers. */
final class MachineStatistics {
  /** A machine has the first role that one of its workers has. */
  enum Role {
    TRAINS,
    WAITS,
    QUARANTINED,
    LEFT,
    FAILED
  }

  final String name;
  private final PushCounts pushes = new PushCounts();
  private final Map<String, Long> dropped = new TreeMap<>();
  private Role role = Role.TRAINS;
  private String reason = "";
  private long answers;
  private int workers;

  /** The time of the applied rounds, each divided by the workers that shared the machine. */
  private double busySeconds;

  MachineStatistics(String name) {
    this.name = name;
  }

  void joined() {
    if (workers++ == 0) {
      become(Role.TRAINS, "");
    }
  }

  void left() {
    if (--workers == 0 && role != Role.QUARANTINED) {
      become(Role.LEFT, "");
    }
  }

  void failed(String why) {
    if (workers == 0) {
      become(Role.FAILED, why);
    }
  }

  void become(Role next, String why) {
    role = next;
    reason = why;
  }

  void applied(long count, double seconds, long staleness) {
    answers += count;
    busySeconds += seconds / Math.max(1, workers);
    pushes.applied(staleness, false);
  }

  void drop(long count, String why) {
    if (count > 0) {
      dropped.merge(why, count, Long::sum);
    }
  }

  Role role() {
    return role;
  }

  long answers() {
    return answers;
  }

  /** Its answers per second if it never waited for the server. */
  double rateAlone() {
    return answers / busySeconds;
  }

  AnswerShares.Machine status(double share) {
    return new AnswerShares.Machine(
        name,
        role.name().toLowerCase(Locale.ROOT),
        reason,
        answers,
        share,
        pushes.staleness(),
        new TreeMap<>(dropped));
  }
}
