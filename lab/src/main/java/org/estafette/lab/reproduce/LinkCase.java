package org.estafette.lab.reproduce;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A crowd in which each machine has a line of its own, with 0.1 steps of latency.
 *
 * @param cost the steps of the fastest machine in which a whole model goes up and comes down
 */
record LinkCase(Crowd crowd, int cost, Coordinator coordinator) {
  static final Crowd FOUR = new Crowd("four", List.of(1.0, 0.77, 0.38, 0.17));
  static final Crowd SIXTEEN =
      new Crowd("sixteen", IntStream.range(0, 16).mapToObj(i -> Math.pow(8, -i / 15.0)).toList());

  /** The cases for which there are goals. */
  static final List<LinkCase> CELLS =
      List.of(
          new LinkCase(FOUR, 30),
          new LinkCase(FOUR, 240),
          new LinkCase(SIXTEEN, 30),
          new LinkCase(SIXTEEN, 240));

  enum Coordinator {
    APART("has an unlimited line"),
    ON_LIKE_LINE("has such a line too"),
    FASTEST("is the fastest machine and has an unlimited line");

    final String text;

    Coordinator(String text) {
      this.text = text;
    }
  }

  LinkCase(Crowd crowd, int cost) {
    this(crowd, cost, Coordinator.APART);
  }

  /** The settings for a model of so many bytes, whose fastest step takes a second. */
  Map<String, String> settings(long modelBytes) {
    String speed = Long.toString(2 * modelBytes / cost);
    String ofCoordinator = coordinator == Coordinator.ON_LIKE_LINE ? speed : "0";
    return Map.of(
        "workers.step-seconds", "1",
        "simulation.latency", "100ms",
        "simulation.lines.upload", speed,
        "simulation.lines.download", speed,
        "simulation.lines.coordinator-upload", ofCoordinator,
        "simulation.lines.coordinator-download", ofCoordinator,
        "simulation.lines.first-beside", Boolean.toString(coordinator == Coordinator.FASTEST));
  }

  @Override
  public String toString() {
    return crowd.name()
        + " at "
        + cost
        + (coordinator == Coordinator.APART ? "" : ", the coordinator " + coordinator.text);
  }
}
