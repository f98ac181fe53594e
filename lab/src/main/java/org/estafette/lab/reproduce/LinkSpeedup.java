package org.estafette.lab.reproduce;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.estafette.lab.experiment.Experiment;
import org.estafette.lab.experiment.ExperimentResult;
import org.estafette.lab.experiment.ExperimentResult.Claim;
import org.estafette.lab.experiment.ExperimentResult.Figure;
import org.estafette.lab.experiment.ExperimentResult.Series;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** The speedup of unequal machines by the bandwidth of their lines. */
final class LinkSpeedup implements Experiment {
  /** On slow links, these two are the same all-reduce. */
  private static final String PEERS = "gossip and relay";

  private static final List<String> STRATEGIES = List.of("async", "sync", PEERS);
  private static final List<String> DRAWN = List.of("async", PublishedMethod.DILOCO.title, PEERS);

  /** For async, in the order of {@link LinkCase#CELLS}. */
  private static final List<Double> GOALS = List.of(1.9, 1.5, 3.5, 2.5);

  private static final double SHARE_OF_GOAL = 0.8;
  private static final double LEAST_SPEEDUP = 0.95;

  /** Of a link of cost 1, for 150 million parameters and steps of 0.4 seconds. */
  private static final double MEGABITS = 2 * 150 * Float.SIZE / 0.4;

  private static final LinkCase SHARED =
      new LinkCase(LinkCase.SIXTEEN, 240, LinkCase.Coordinator.ON_LIKE_LINE);

  private record Row(LinkCase links, String method) {
    @Override
    public String toString() {
      return links + ", " + method;
    }
  }

  private final String text;

  LinkSpeedup(String text) {
    this.text = text;
  }

  @Override
  public String name() {
    return "links";
  }

  @Override
  public String about() {
    return "How much sooner unequal machines on poor links reach a loss than the fastest alone,"
        + " with a server, gossip, relay and DiLoCo.";
  }

  @Override
  public ExperimentResult run(Effort effort, Progress progress) {
    Crowd drawn = LinkCase.FOUR;
    List<Integer> costs = effort.quick() ? List.of(240, 30) : List.of(800, 240, 30, 8);
    Map<Row, LinkRuns.Speedups> results = new LinkedHashMap<>();
    try (LinkRuns runs = new LinkRuns(text, effort, progress)) {
      Map<Row, Future<LinkRuns.Speedups>> started = new LinkedHashMap<>();
      for (Row row : rows(effort.quick(), drawn, costs)) {
        started.put(
            row,
            runs.start(
                row.links(),
                () ->
                    STRATEGIES.contains(row.method())
                        ? Map.of("strategy", row.method().equals(PEERS) ? "relay" : row.method())
                        : PublishedMethod.DILOCO.tune(row.links(), runs)));
      }
      started.forEach((row, future) -> {
        results.put(row, VirtualRun.await(future));
        progress.line(row + ": " + results.get(row));
      });
    }
    Map<Row, Double> means = new LinkedHashMap<>();
    results.forEach((row, speedups) -> means.put(row, speedups.mean()));
    return new ExperimentResult(
        effort.quick() ? List.of(neverWorse(means)) : claims(means),
        List.of(table(results)),
        List.of(figure(drawn, costs, means)));
  }

  private static Set<Row> rows(boolean quick, Crowd drawn, List<Integer> costs) {
    Set<Row> rows = new LinkedHashSet<>();
    List<LinkCase> cases = new ArrayList<>(quick ? List.of() : LinkCase.CELLS);
    cases.add(new LinkCase(LinkCase.FOUR, 2400, LinkCase.Coordinator.FASTEST));
    if (!quick) {
      cases.add(new LinkCase(LinkCase.FOUR, 800, LinkCase.Coordinator.FASTEST));
      cases.add(new LinkCase(LinkCase.SIXTEEN, 2400, LinkCase.Coordinator.FASTEST));
    }
    cases.forEach(links -> STRATEGIES.forEach(strategy -> rows.add(new Row(links, strategy))));
    if (!quick) {
      Stream.of("async", PEERS).forEach(strategy -> rows.add(new Row(SHARED, strategy)));
    }
    costs.forEach(
        cost -> DRAWN.forEach(method -> rows.add(new Row(new LinkCase(drawn, cost), method))));
    return rows;
  }

  private static double mean(Map<Row, Double> means, LinkCase links, String method) {
    return Objects.requireNonNull(means.get(new Row(links, method)));
  }

  private static List<Claim> claims(Map<Row, Double> means) {
    List<Claim> claims = new ArrayList<>(List.of(neverWorse(means)));
    for (int i = 0; i < GOALS.size(); i++) {
      LinkCase links = LinkCase.CELLS.get(i);
      double goal = GOALS.get(i);
      double async = mean(means, links, "async");
      double others =
          STRATEGIES.stream().skip(1).mapToDouble(s -> mean(means, links, s)).min().orElseThrow();
      claims.add(
          Claim.ofGoal(
              links
                  + ": async has "
                  + goal
                  + ", and the other strategies "
                  + SHARE_OF_GOAL
                  + " of that",
              async >= goal && others >= SHARE_OF_GOAL * goal,
              "%.2f, and at least %.2f",
              async,
              others));
    }
    double relay = mean(means, SHARED, PEERS);
    double server = mean(means, SHARED, "async");
    claims.add(
        Claim.ofGoal(
            SHARED + ": relay has 2, and 1.3 times the speedup of the server",
            relay >= Math.max(2, 1.3 * server),
            "%.2f against %.2f",
            relay,
            server));
    return claims;
  }

  private static Claim neverWorse(Map<Row, Double> means) {
    Map.Entry<Row, Double> worst =
        means.entrySet().stream()
            .filter(e -> e.getKey().links().coordinator() == LinkCase.Coordinator.FASTEST)
            .min(Map.Entry.comparingByValue())
            .orElseThrow();
    return Claim.ofGoal(
        "if the fastest machine is the coordinator, every strategy has at least " + LEAST_SPEEDUP,
        worst.getValue() >= LEAST_SPEEDUP,
        "at worst %.2f (%s)",
        worst.getValue(),
        worst.getKey());
  }

  private static Table table(Map<Row, LinkRuns.Speedups> results) {
    List<List<Object>> rows = new ArrayList<>();
    results.forEach((row, speedups) -> {
      LinkCase links = row.links();
      String tuned =
          STRATEGIES.contains(row.method())
              ? ""
              : PublishedMethod.DILOCO.describe(links, speedups.settings());
      rows.add(
          List.of(
              links.crowd().name(),
              links.cost(),
              links.coordinator().text,
              row.method(),
              speedups.mean(),
              speedups.toString(),
              tuned));
    });
    return new Table(
        "links",
        LinkRuns.MODEL
            + "; a link's cost is the steps in which a whole model goes up and comes down",
        List.of(
            "machines",
            "cost",
            "the coordinator",
            "method",
            "speedup",
            "each seed",
            "tuned settings"),
        rows);
  }

  private static Figure figure(Crowd crowd, List<Integer> costs, Map<Row, Double> means) {
    List<Double> megabits = costs.stream().map(cost -> MEGABITS / cost).toList();
    List<Series> curves = new ArrayList<>();
    for (String method : DRAWN) {
      curves.add(
          new Series(
              method.equals("async") ? "server" : method,
              megabits,
              costs.stream().map(cost -> mean(means, new LinkCase(crowd, cost), method)).toList()));
    }
    curves.add(new Series("one machine", megabits, Collections.nCopies(costs.size(), 1.0)));
    return new Figure(
        "A tiny GPT on " + crowd.name() + " simulated machines",
        "Mbit/s of each line, scaled to 150M parameters and steps of 0.4 s",
        "speedup over the fastest",
        true,
        true,
        curves);
  }
}
