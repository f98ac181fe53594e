package org.estafette.lab.reproduce;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A crowd in which every machine has one line, and the fastest is the coordinator. Steps vary by a
 * tenth, and exchanges cost the processors what they do at full size.
 *
 * @param guests whether the machines reach only the coordinator, and not each other
 */
record LinkCase(Crowd crowd, Line line, Workload work, boolean guests) {

  static final Crowd FOUR = new Crowd("four", List.of(1.0, 0.77, 0.38, 0.17));
  static final Crowd SIXTEEN = spread("sixteen", 16);
  static final Crowd SIXTY_FOUR = spread("sixty-four", 64);

  /** The Mbit/s of a machine's line in its two directions. */
  record Line(int up, int down) {

    static final Line GIGABIT = new Line(1000, 1000);
    static final Line OFFICE = new Line(100, 100);
    static final Line HOME = new Line(20, 100);

    @Override
    public String toString() {
      return up == down ? Integer.toString(up) : up + " and " + down;
    }
  }

  LinkCase(Crowd crowd, Line line, Workload work) {
    this(crowd, line, work, false);
  }

  /** Speeds from 1 to 1/8, in equal ratios. */
  private static Crowd spread(String name, int machines) {
    return new Crowd(
        name,
        IntStream.range(0, machines).mapToObj(i -> Math.pow(8, -i / (machines - 1.0))).toList());
  }

  /** The steps of the fastest machine in which a whole model goes up and comes down. */
  double cost() {
    return Workload.STANDS_FOR
        * Float.SIZE
        * (1e-6 / line.up() + 1e-6 / line.down())
        / work.stepSeconds();
  }

  /**
   * The settings that leave only so many of the fastest machines. With equal work they keep the
   * pace of the slowest, so they get the tokens that they can then compute in the same time.
   */
  Map<String, String> ofFastest(int machines) {
    List<Double> speeds = crowd.speeds().subList(0, machines);
    long steps = Math.round(machines * speeds.getLast() * work.steps());
    return Map.of(
        "workers.count", Integer.toString(machines),
        "workers.speeds", speeds.toString(),
        "tokens", Long.toString(steps * work.batch() * work.context()));
  }

  LinkCase asGuests() {
    return new LinkCase(crowd, line, work, true);
  }

  /** The settings of a run with the defaults. */
  Map<String, String> settings(String text, long seed) {
    long sequences = Math.round(crowd.totalSpeed() * work.steps()) * work.batch();
    Map<String, String> all = work.settings(crowd, text, seed, work.batch(), sequences);
    all.put("simulation.parameters", Long.toString(Workload.STANDS_FOR));
    all.put("simulation.latency", "40ms");
    all.put("simulation.jitter", "0.1");
    all.put("simulation.lines.first-beside", "true");
    all.put("simulation.lines.guests", Boolean.toString(guests));
    for (String machine : List.of("simulation.lines.", "simulation.lines.coordinator-")) {
      all.put(machine + "upload", bytes(line.up()));
      all.put(machine + "download", bytes(line.down()));
    }
    return all;
  }

  private static String bytes(int megabits) {
    return Long.toString(megabits * 1_000_000L / Byte.SIZE);
  }

  @Override
  public String toString() {
    return crowd.name() + (guests ? " guests" : "") + " on " + line + " Mbit/s, " + work;
  }
}
