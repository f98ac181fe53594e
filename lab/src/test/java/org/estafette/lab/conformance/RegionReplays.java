package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.View;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.robust.Aggregation;
import org.estafette.algorithm.robust.Mean;
import org.estafette.algorithm.server.Averaging;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.region.RegionServer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.robust.RadialMean;
import org.estafette.testing.Guards;
import org.estafette.testing.PooledEffects;

/** Traces of servers of regions, and of servers that wait for some of their workers. */
final class RegionReplays {
  private static final int MANY = 1_000_000;

  private RegionReplays() {}

  private static ServerPlan plan(int steps, GraceWindow window) {
    return new ServerPlan(
            1,
            1,
            new StalenessPolicy.Constant(),
            0,
            new LocalSteps.Fixed(steps),
            window,
            new ShardChoice.Own(),
            new long[] {1},
            Long.MAX_VALUE,
            ServerPlan.ScheduleScope.RUN,
            1)
        .with(Guards.LENIENT);
  }

  /** A server whose workers' messages are sent by the test. */
  private static final class ManualServer implements AutoCloseable {
    final PooledEffects effects;
    final Participant server;
    final LinearOuter outer;
    private final Map<Integer, Long> sequences = new HashMap<>();
    double now;

    ManualServer(Participant server, LinearOuter outer, long length) {
      this.effects = new PooledEffects(VectorPool.unbounded("trace", Precision.FLOAT64, length));
      this.server = server;
      this.outer = outer;
    }

    void start(PeerId self) {
      server.on(new Event.Started(new View(self, 1, 1, new TreeSet<>()), now), effects);
    }

    void receive(Message message) {
      server.on(new Event.Received(message, now), effects);
    }

    private Header header(int worker, long version) {
      long sequence = sequences.merge(worker, 1L, Long::sum);
      return new Header(1, PeerId.worker(worker), 1, sequence, 1, version, sequence - 1);
    }

    void pull(int worker) {
      receive(new Pull(header(worker, 0), Double.NaN));
    }

    /** Pushes Δ, times a factor, from the newest answer. */
    void push(int worker, JsonNode delta, double factor) {
      Float64Vector values = Trace.vector(delta);
      values.scale(factor);
      long version = effects.lastTo(worker).model().header().version();
      receive(
          new PseudoGradient(
              header(worker, version), Lease.unpooled(values), new RoundReport(1, 1, 1, 1, 0)));
    }

    FlatVector momentum() {
      return outer.vectors().firstEntry().getValue();
    }

    @Override
    public void close() {
      server.close();
      effects.close();
    }
  }

  private static OuterRule delayedNesterov(JsonNode e) {
    return new DelayedNesterov(
        e.get("lr").asDouble(), e.get("beta").asDouble(), e.get("N").asInt(), 0);
  }

  /** HALoS: regions with a server each, whose pushes and answers take a while. */
  static List<Check> halos(Trace t) {
    JsonNode e = t.entry();
    Float64Vector start = Trace.vector(e.get("params0"));
    long length = start.length();
    LinearOuter merging =
        new LinearOuter(delayedNesterov(e.get("global")), length, Precision.FLOAT64);
    Float64Vector global = Float64Vector.of(start.toArray());
    ManualServer above =
        new ManualServer(
            new ParameterServer(plan(MANY, GraceWindow.NONE), global, merging), merging, length);
    above.start(PeerId.SERVER);
    List<ManualServer> regions = new ArrayList<>();
    for (int r = 0; r < e.get("regions").asInt(); r++) {
      LinearOuter outer =
          new LinearOuter(delayedNesterov(e.get("regional")), length, Precision.FLOAT64);
      RegionServer.Plan exchange =
          new RegionServer.Plan(
              e.get("forward_after").asInt(),
              e.get("merge_weight").asDouble(),
              new int[] {0},
              false);
      ParameterServer own =
          new ParameterServer(plan(1, GraceWindow.NONE), Float64Vector.zeros(length), outer);
      LocalSgdWorker worker = new LocalSgdWorker(1, Double.POSITIVE_INFINITY, 1);
      ManualServer region =
          new ManualServer(new RegionServer(worker, own, exchange), outer, length);
      regions.add(region);
      region.start(PeerId.worker(r));
      above.receive(region.effects.sent.removeLast().message());
      region.receive(above.effects.sent.removeLast().message());
      region.pull(0);
    }
    Compare c = t.compare();
    GlobalModel[] answers = new GlobalModel[regions.size()];
    int number = 0;
    for (JsonNode event : e.get("events")) {
      String at = "event " + ++number;
      if (event.has("push")) {
        ManualServer region = regions.get(event.get("push").asInt());
        region.push(0, event.get("delta"), 1);
        c.vector(at + " params", event.get("params"), parameters(region));
        c.vector(at + " momentum", event.get("momentum"), region.momentum());
      } else if (event.has("forward")) {
        int r = event.get("forward").asInt();
        PooledEffects effects = regions.get(r).effects;
        PseudoGradient update =
            effects.sent.stream()
                .filter(s -> s.to().isServer())
                .map(s -> (PseudoGradient) s.message())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(at + ": the region has not pushed"));
        effects.sent.removeIf(s -> s.message() == update);
        c.vector(at + " update", event.get("update"), update.delta().vector());
        above.receive(update);
        answers[r] = above.effects.sent.removeLast().model();
        c.vector(at + " global", event.get("global"), global);
        c.vector(at + " momentum", event.get("global_momentum"), above.momentum());
      } else {
        int r = event.get("merge").asInt();
        regions.get(r).receive(answers[r]);
        c.vector(at + " merged", event.get("params"), parameters(regions.get(r)));
      }
    }
    regions.forEach(ManualServer::close);
    above.close();
    return List.of(c.done());
  }

  private static FlatVector parameters(ManualServer region) {
    return ((RegionServer) region.server).parameters();
  }

  /** ACPD's server, which answers the first B of K, and all from time to time. */
  static List<Check> firstOfAll(Trace t) {
    String text = t.entry().get("description").asText();
    int workers = (int) RunReplays.number(text, "K=(\\d+)", 0);
    int group = (int) RunReplays.number(text, "B=(\\d+)", 0);
    int together = (int) RunReplays.number(text, "T=(\\d+)", 0);
    double gamma = RunReplays.number(text, "gamma=([0-9.]+)", 1);
    JsonNode messages = t.inputs().get("messages");
    int length = messages.elements().next().size();
    Float64Vector w = Float64Vector.zeros(length);
    LinearOuter outer = new LinearOuter(new Rules.Sgd(gamma), length, Precision.FLOAT64);
    ServerPlan plan = plan(1, new GraceWindow(0, false).after(group, together));
    Compare c = t.compare();
    try (ManualServer server =
        new ManualServer(new ParameterServer(plan, w, outer), outer, length)) {
      server.start(PeerId.SERVER);
      Float64Vector[] views = new Float64Vector[workers];
      for (int k = 0; k < workers; k++) {
        views[k] = Float64Vector.zeros(length);
        server.pull(k);
      }
      for (int round = 0; round < t.inputs().get("arrivals").size(); round++) {
        String at = "round " + round;
        int answered = server.effects.sent.size();
        for (JsonNode one : t.inputs().get("arrivals").get(round)) {
          String name = "[" + one.get(0).asInt() + ", " + one.get(1).asInt() + "]";
          server.push(one.get(0).asInt(), messages.get(name), -1);
        }
        JsonNode expected = t.outputs().get("rounds").get(round);
        c.vector(at + " w", expected.get("w"), w);
        var answers = server.effects.sent.subList(answered, server.effects.sent.size());
        c.number(at + " answers", expected.get("replies").size(), answers.size());
        for (PooledEffects.Sent answer : answers) {
          int k = answer.to().slot();
          Float64Vector reply = Float64Vector.zeros(length);
          reply.difference(answer.model().parameters().vector(), views[k]);
          c.vector(at + " reply to " + k, expected.get("replies").path("" + k), reply);
          views[k].axpy(1, reply);
        }
        for (int k = 0; k < workers; k++) {
          Float64Vector pending = Float64Vector.zeros(length);
          pending.difference(w, views[k]);
          c.vector(at + " pending of " + k, expected.get("pending").get(k), pending);
        }
      }
      for (int k = 0; k < workers; k++) {
        c.vector("view of " + k, t.outputs().get("local_views").get(k), views[k]);
      }
    }
    return List.of(c.done());
  }

  /** Which pushes are merged when a server waits for a quorum and then for a grace period. */
  static List<Check> quorum(Trace t) {
    Compare c = t.compare();
    int row = 0;
    for (JsonNode e : t.entry()) {
      String at = "[" + row++ + "]";
      double[] arrivals = Trace.numbers(e.get("arrivals"));
      GraceWindow window =
          new GraceWindow(e.get("grace").asDouble(), false).after(e.get("quorum").asInt(), 0);
      LinearOuter outer = new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT64);
      ParameterServer parameters =
          new ParameterServer(plan(1, window), Float64Vector.zeros(1), outer);
      try (ManualServer server = new ManualServer(parameters, outer, 1)) {
        server.start(PeerId.SERVER);
        List<Integer> order = new ArrayList<>();
        for (int k = 0; k < arrivals.length; k++) {
          server.pull(k);
          order.add(k);
        }
        order.sort(Comparator.comparing(k -> arrivals[k]));
        int before = server.effects.sent.size();
        double ends = Double.POSITIVE_INFINITY;
        for (int k : order) {
          if (server.effects.sent.size() > before || arrivals[k] > ends) {
            break;
          }
          server.now = arrivals[k];
          server.push(
              k, new com.fasterxml.jackson.databind.ObjectMapper().createArrayNode().add(1), 1);
          Double timer = server.effects.timers.remove("grace");
          ends = timer == null ? ends : server.now + timer;
        }
        if (server.effects.sent.size() == before) {
          server.now = ends;
          parameters.on(new Event.TimerFired("grace", ends), server.effects);
        }
        c.number(at + " closes", e.get("closes"), server.now);
        double[] members =
            server.effects.sent.subList(before, server.effects.sent.size()).stream()
                .mapToDouble(s -> s.to().slot())
                .sorted()
                .toArray();
        c.vector(at + " members", e.get("members"), members);
      }
    }
    return List.of(c.done());
  }

  /** The mean direction with the mean length, and the mean. */
  static List<Check> radialMean(Trace t) {
    Compare c = t.compare();
    int row = 0;
    for (JsonNode e : t.entry()) {
      String at = "[" + row++ + "]";
      List<FlatVector> deltas = new ArrayList<>();
      e.get("deltas").forEach(d -> deltas.add(Trace.vector(d)));
      double[] weights = Trace.numbers(e.get("weights"));
      c.vector(at + " rda", e.get("rda"), merged(new RadialMean(), deltas, weights));
      c.vector(at + " mean", e.get("mean"), merged(new Mean(), deltas, weights));
    }
    return List.of(c.done());
  }

  private static FlatVector merged(Aggregation rule, List<FlatVector> deltas, double[] weights) {
    double sum = Arrays.stream(weights).sum();
    double[] shares = Arrays.stream(weights).map(w -> w / sum).toArray();
    FlatVector into = Float64Vector.zeros(deltas.getFirst().length());
    rule.aggregate(into, deltas.toArray(FlatVector[]::new), shares, shares.length);
    return into;
  }

  /** Fragments that are merged from the workers that are available. */
  static List<Check> fragments(Trace t) {
    JsonNode e = t.entry();
    List<Check> checks = new ArrayList<>();
    for (Map.Entry<String, Aggregation> rule :
        Map.<String, Aggregation>of("rda", new RadialMean(), "mean", new Mean()).entrySet()) {
      Compare c = t.compare(" " + rule.getKey());
      List<FlatVector> global = new ArrayList<>();
      List<LinearOuter> outer = new ArrayList<>();
      for (JsonNode fragment : e.get("params0")) {
        global.add(Trace.vector(fragment));
        outer.add(
            new LinearOuter(
                new Rules.Nesterov(e.get("lr").asDouble(), e.get("beta").asDouble()),
                fragment.size(),
                Precision.FLOAT64));
      }
      int round = 0;
      for (JsonNode expected : e.get(rule.getKey())) {
        JsonNode given = e.get("rounds").get(round);
        String at = "round " + round++;
        int f = given.get("fragment").asInt();
        List<FlatVector> deltas = new ArrayList<>();
        List<Double> weights = new ArrayList<>();
        for (JsonNode one : given.get("contributions")) {
          deltas.add(Trace.vector(one.get("delta")));
          weights.add(weight(one));
        }
        FlatVector delta =
            merged(
                rule.getValue(),
                deltas,
                weights.stream().mapToDouble(Double::doubleValue).toArray());
        outer.get(f).apply(global.get(f), new FlatVector[] {delta}, new double[] {1}, 1);
        c.vector(at + " delta", expected.get("delta"), delta);
        c.vector(at + " global", expected.get("global"), global.get(f));
        c.vector(
            at + " momentum",
            expected.get("momentum"),
            outer.get(f).vectors().firstEntry().getValue());
      }
      checks.add(c.done());
    }
    return checks;
  }

  private static double weight(JsonNode push) {
    return Averaging.QUALITY.weight(
        new RoundReport(push.get("steps").asInt(), push.get("tokens").asLong(), 1, 1, 0));
  }

  /** Decoupled DiLoCo: the weight of a learner's push. */
  static List<Check> weights(Trace t) {
    Compare c = t.compare();
    for (JsonNode push : t.entry()) {
      c.number(push.toString(), push.get("weight"), weight(push));
    }
    return List.of(c.done());
  }

  /** Decoupled DiLoCo: how long the server waits after the quorum. */
  static List<Check> slack(Trace t) {
    Compare c = t.compare();
    for (JsonNode e : t.entry()) {
      double used = e.get("seconds_to_quorum").asDouble() + e.get("seconds_to_sync").asDouble();
      c.number(
          e.toString(),
          e.get("grace"),
          GraceWindow.ofSlack(e.get("margin").asDouble())
              .slackSeconds(
                  e.get("overlap_steps").asInt(), e.get("seconds_per_step").asDouble(), used));
    }
    return List.of(c.done());
  }
}
