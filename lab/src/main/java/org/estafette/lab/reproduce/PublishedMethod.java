package org.estafette.lab.reproduce;

import com.typesafe.config.ConfigUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A published method for poor links. Each gets Muon and all shards, so that only the exchange
 * differs from ours. DiLoCo gives equal work to as many of the fastest machines as suits it best,
 * and the others give steps by speed. The papers sum their updates by an all-reduce, for which a
 * server with an unlimited line stands here. Its rounds, rates and momentum are tuned.
 */
enum PublishedMethod {
  DILOCO("DiLoCo", 2, "sync", "nesterov"),
  DELAYED_NESTEROV("delayed Nesterov with DyLU", 1, "async", "delayed-nesterov"),
  SPARSE_LOCO("SparseLoCo", 0.125, "sync", "sgd"),
  STREAMING_DILOCO("Streaming DiLoCo", 1 / 30.0, "sync", "nesterov"),
  HELOCO("HeLoCo", 1, "async", HeLoCo.class.getName());

  private static final String ROUND = "local-steps.count";
  private static final String MACHINES = "workers.count";

  /** A setting, its values in order, and the index at which the search begins. */
  private record Axis(String key, List<? extends Number> values, int first) {
    Map<String, String> at(int index, LinkCase links) {
      Number value = values.get(index);
      return key.equals(MACHINES)
          ? links.ofFastest(value.intValue())
          : Map.of(key, value.toString());
    }
  }

  final String title;

  /** The search begins with rounds of this part of the link's cost. */
  private final double round;

  private final String strategy;
  private final String rule;

  PublishedMethod(String title, double round, String strategy, String rule) {
    this.title = title;
    this.round = round;
    this.strategy = strategy;
    this.rule = rule;
  }

  private List<Axis> axes(LinkCase links) {
    List<Integer> rounds = List.of(1, 2, 4, 8, 15, 30, 60, 120, 240, 480, 960);
    int first = (int) rounds.stream().filter(steps -> steps < round * links.cost()).count();
    int workers = links.crowd().speeds().size();
    List<Axis> axes = new ArrayList<>();
    axes.add(new Axis(ROUND, rounds, Math.min(first, rounds.size() - 1)));
    if (this == DILOCO) {
      List<Integer> subsets =
          IntStream.iterate(workers, n -> n > 1, n -> 2 * n / 3).sorted().boxed().toList();
      axes.add(new Axis(MACHINES, subsets, subsets.size() / 2));
    }
    if (this == SPARSE_LOCO) {
      axes.add(new Axis("exchange.share", List.of(1 / 32.0, 1 / 8.0, 1 / 4.0), 1));
    }
    // HeLoCo's step for one push is divided by the root of the number of workers only.
    axes.add(
        new Axis(
            "outer.rate",
            List.of(0.18, 0.25, 0.35, 0.5, 0.7, 1, 1.4, 2, 2.8, 4),
            this != HELOCO ? 5 : workers > 4 ? 2 : 3));
    if (this != SPARSE_LOCO) {
      axes.add(new Axis("outer.momentum", List.of(0, 0.3, 0.6, 0.9), this == HELOCO ? 2 : 1));
    }
    axes.add(new Axis("inner.rate", List.of(0.0025, 0.005, 0.01, 0.02, 0.04), 2));
    return axes;
  }

  private Map<String, String> fixed(LinkCase links, LinkRuns runs) {
    Map<String, String> settings = new HashMap<>();
    settings.put("strategy", strategy);
    settings.put("outer.rule", rule);
    settings.put("outer.weight", this == HELOCO ? "auto" : "1");
    settings.put("local-steps.schedule", this == DILOCO ? "fixed" : "dylu");
    settings.put("exchange.codec", "none");
    settings.put("exchange.overlap", "false");
    settings.put("shards.choice", "least-visited");
    settings.put("simulation.lines.coordinator-upload", "0");
    settings.put("simulation.lines.coordinator-download", "0");
    if (this != DILOCO && strategy.equals("sync")) {
      // Only this schedule gives synchronous workers steps by speed.
      settings.putAll(Map.of("local-steps.schedule", "by-cost", "local-steps.share", "1"));
    }
    if (this == SPARSE_LOCO) {
      settings.putAll(Map.of("exchange.codec", "top-k", "exchange.step-ahead", "0"));
    } else if (this == STREAMING_DILOCO) {
      settings.putAll(Map.of("exchange.codec", "fragments", "exchange.fragment-bits", "4"));
      settings.putAll(Map.of("exchange.step-ahead", "1", "exchange.overlap", "true"));
    } else if (this == HELOCO) {
      String starts = HeLoCo.starts(runs.layout(links));
      settings.put("outer.options." + HeLoCo.STARTS, ConfigUtil.quoteString(starts));
    }
    return settings;
  }

  /** Moves along each axis in turn, for as long as the speedup rises, and returns the settings. */
  Map<String, String> tune(LinkCase links, LinkRuns runs, LoneMachine alone) {
    return search(axes(links), fixed(links, runs), links, bySpeedup(links, runs, alone));
  }

  /** Takes the settings that were tuned on another line, and searches only the round anew. */
  Map<String, String> retune(
      Map<String, String> tuned, LinkCase links, LinkRuns runs, LoneMachine alone) {
    return search(List.of(axes(links).getFirst()), tuned, links, bySpeedup(links, runs, alone));
  }

  /** Takes the settings that were tuned on another model, and searches only the inner rate anew. */
  Map<String, String> withBestRate(Map<String, String> tuned, LinkCase links, LinkRuns runs) {
    return search(
        List.of(axes(links).getLast()),
        tuned,
        links,
        settings -> -VirtualRun.await(runs.start(links, settings, runs.tuningSeed())).loss());
  }

  private static ToDoubleFunction<Map<String, String>> bySpeedup(
      LinkCase links, LinkRuns runs, LoneMachine alone) {
    return settings -> runs.speedup(links, settings, alone, runs.tuningSeed());
  }

  private static Map<String, String> search(
      List<Axis> axes,
      Map<String, String> others,
      LinkCase links,
      ToDoubleFunction<Map<String, String>> merit) {
    Map<String, String> best = new HashMap<>(others);
    axes.forEach(axis -> best.putAll(axis.at(axis.first(), links)));
    double most = merit.applyAsDouble(best);
    for (Axis axis : axes) {
      int at = axis.first();
      for (int direction : List.of(1, -1)) {
        for (int i = axis.first() + direction;
            at == i - direction && i >= 0 && i < axis.values().size();
            i += direction) {
          Map<String, String> tried = new HashMap<>(best);
          tried.putAll(axis.at(i, links));
          double value = merit.applyAsDouble(tried);
          if (value > most) {
            most = value;
            at = i;
            best.putAll(tried);
          }
        }
      }
    }
    return best;
  }

  /** Describes the settings that the search has tuned. */
  String describe(LinkCase links, Map<String, String> settings) {
    return axes(links).stream()
        .map(axis -> axis.key() + " " + settings.get(axis.key()))
        .collect(Collectors.joining(", "));
  }
}
