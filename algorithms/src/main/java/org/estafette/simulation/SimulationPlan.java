package org.estafette.simulation;

import java.util.List;
import java.util.function.UnaryOperator;
import org.estafette.fault.FaultPlan;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a simulated run.
 *
 * @param workers number of slots
 * @param links how long messages take; the server's slot is −1
 * @param losses which updates between workers are lost or duplicated; control messages always
 *     arrive
 * @param detection seconds after which the others, or the server, learn of a death
 * @param joins workers that join after the start
 * @param faults other faults to inject
 * @param lines which a message passes before its link; null if transfers share nothing
 * @param processors what exchanges cost the machines
 */
public record SimulationPlan(
    int workers,
    Links links,
    MessageLoss losses,
    double detection,
    List<Death> deaths,
    List<Join> joins,
    FaultPlan faults,
    @Nullable Lines lines,
    ProcessorTime processors) {
  /** What a machine can send and receive, in bytes per second. */
  public record Line(double upload, double download) {
    public static final Line UNLIMITED =
        new Line(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);

    public Line {
      Require.argument(
          upload > 0 && download > 0,
          "line upload=%s, download=%s (expected > 0)",
          upload,
          download);
    }
  }

  /**
   * The line of each machine, which all its transfers share.
   *
   * @param coordinator that of the server, if there is one
   * @param workers one for each slot
   * @param firstBeside whether slot 0 is on the coordinator's machine, and has its line instead
   * @param guests whether the workers reach each other only through the coordinator
   */
  public record Lines(Line coordinator, List<Line> workers, boolean firstBeside, boolean guests) {
    public Lines {
      workers = List.copyOf(workers);
    }

    /** The lines of a miniature whose tensors are so many times smaller. */
    public Lines scaledDown(double factor) {
      UnaryOperator<Line> scaled =
          line -> new Line(line.upload() / factor, line.download() / factor);
      return new Lines(
          scaled.apply(coordinator), workers.stream().map(scaled).toList(), firstBeside, guests);
    }

    /**
     * The bytes per second at which a worker's push and an answer of the same size travel on
     * average, if all workers want their share of the coordinator's line at once.
     */
    public double toServerAndBack(int slot) {
      return speed(slot, workers.size() - (firstBeside ? 1 : 0));
    }

    /** Like {@link #toServerAndBack}, if no other worker uses the coordinator's line. */
    public double alone(int slot) {
      return speed(slot, 1);
    }

    private double speed(int slot, int distant) {
      if (firstBeside && slot == 0) {
        return Double.POSITIVE_INFINITY;
      }
      double up = Math.min(workers.get(slot).upload(), coordinator.download() / distant);
      double down = Math.min(workers.get(slot).download(), coordinator.upload() / distant);
      return 2 / (1 / up + 1 / down);
    }
  }

  /**
   * A worker that dies.
   *
   * @param at virtual second
   * @param downtime seconds until its replacement joins; infinite for none
   */
  public record Death(double at, int slot, double downtime) {}

  /**
   * A worker that joins a run in progress.
   *
   * @param at virtual second
   */
  public record Join(double at, int slot) {}

  public SimulationPlan {
    deaths = List.copyOf(deaths);
    joins = List.copyOf(joins);
    Require.argument(
        workers >= 1 && detection >= 0,
        "workers=%s, detection=%s (expected >= 1, >= 0)",
        workers,
        detection);
    for (Death d : deaths) {
      checkSlot("death", d.slot(), d.at(), workers);
    }
    for (Join j : joins) {
      checkSlot("join", j.slot(), j.at(), workers);
    }
    Require.argument(
        joins.stream().map(Join::slot).distinct().count() != workers,
        "all %s workers join later (expected at least one from the start)",
        workers);

    if (lines != null && lines.workers().size() != workers) {
      throw new IllegalArgumentException(
          "lines=" + lines.workers().size() + " (expected one for each of " + workers + " slots)");
    }
  }

  private static void checkSlot(String what, int slot, double at, int workers) {
    if (slot < 0 || slot >= workers || !(at >= 0)) {
      throw new IllegalArgumentException(
          Texts.format(
              "%s of slot=%s at=%s (expected slot 0 … %d, at >= 0)", what, slot, at, workers - 1));
    }
  }

  /** A plan without deaths or message loss. */
  public static SimulationPlan of(int workers, Link link) {
    return new SimulationPlan(
        workers,
        Links.uniform(link),
        MessageLoss.NONE,
        0,
        List.of(),
        List.of(),
        FaultPlan.NONE,
        null,
        ProcessorTime.FREE);
  }

  public SimulationPlan losing(MessageLoss value) {
    return new SimulationPlan(
        workers, links, value, detection, deaths, joins, faults, lines, processors);
  }

  /** A copy with these deaths, of which the others learn after {@code seconds}. */
  public SimulationPlan dying(double seconds, List<Death> value) {
    return new SimulationPlan(
        workers, links, losses, seconds, value, joins, faults, lines, processors);
  }

  public SimulationPlan joining(List<Join> value) {
    return new SimulationPlan(
        workers, links, losses, detection, deaths, value, faults, lines, processors);
  }

  public SimulationPlan faulty(FaultPlan value) {
    return new SimulationPlan(
        workers, links, losses, detection, deaths, joins, value, lines, processors);
  }
}
