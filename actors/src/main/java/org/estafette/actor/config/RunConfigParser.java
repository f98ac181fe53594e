package org.estafette.actor.config;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.estafette.algorithm.data.Partitions;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.outer.OuterProvider;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.server.RoundCoordinator;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.device.ComputePrecision;

/**
 * Checks the values of a complete configuration and converts them to a {@link RunConfig}, one
 * method for each section. Methods and their options come from the registry ({@link MethodKind}).
 */
final class RunConfigParser {
  private final SectionReader v;

  RunConfigParser(SectionReader values) {
    this.v = values;
  }

  RunConfig parse(Config all) {
    String name = v.text("name");
    if (!name.matches("[A-Za-z0-9_-]+")) {
      throw v.invalid("name", "letters, digits, - and _");
    }
    // A name with a dot is a class. Whether it can be used is checked when it is instantiated.
    boolean own = v.text("strategy").contains(".");
    StrategyKind strategyKind =
        own
            ? StrategyKind.ASYNC
            : StrategyKind.valueOf(
                v.oneOf("strategy", "async", "sync", "relay", "gossip").toUpperCase(Locale.ROOT));
    RunConfig.Workers workers = workers();
    RunConfig.Outer outer = outer(workers.count(), strategyKind);
    return new RunConfig(
        name,
        v.integer("seed", Long.MIN_VALUE, Long.MAX_VALUE),
        strategyKind,
        new RunConfig.OwnStrategy(own ? v.text("strategy") : "", v.map("strategy-options")),
        v.integer("tokens", 1, Long.MAX_VALUE),
        new RunConfig.Processors(
            v.text("device"),
            v.oneOf("compute.precision", "float32", "bfloat16", "auto").equals("auto")
                ? null
                : ComputePrecision.of(v.text("compute.precision"))),
        workers,
        steps(strategyKind),
        exchange(strategyKind),
        topology(strategyKind),
        peers(strategyKind),
        outer,
        guard(),
        privacy(),
        staleness(strategyKind),
        grace(workers.count()),
        new RunConfig.Shards(
            MethodKind.SHARD_CHOICE.choose(v, strategyKind),
            v.is("shards.count", "auto") ? workers.count() : v.count("shards.count", 1)),
        inner(strategyKind),
        new RunConfig.Schedule(
            MethodKind.LEARNING_RATE.choose(v, strategyKind),
            v.oneOf("schedule.scope", "run", "shard").equals("shard")),
        model(strategyKind),
        data(strategyKind),
        mailbox(),
        evaluation(),
        new RunConfig.Checkpoints(
            v.durationAbove0("checkpoint.every"), v.count("checkpoint.keep", 1)),
        v.text("run.folder"),
        v.flag("run.tensorboard"),
        channel(),
        cluster(),
        management(),
        security(),
        faults(),
        history(),
        simulation(workers.count()),
        all);
  }

  private RunConfig.Workers workers() {
    int count = (int) v.integer("workers.count", 1, 100_000);
    List<Double> speeds = new ArrayList<>();
    for (double speed : v.numbers("workers.speeds")) {
      if (!(speed > 0 && speed <= 1)) {
        throw v.invalid("workers.speeds", "numbers, 0 < speed <= 1, with 1 for the fastest worker");
      }
      speeds.add(speed);
    }
    if (!speeds.isEmpty() && speeds.size() != count) {
      throw v.invalid(
          "workers.speeds", "one per worker, with workers.count = " + count + ", or none");
    }
    return new RunConfig.Workers(
        count, speeds, v.above0("workers.step-seconds"), v.durationAbove0("workers.timeout"));
  }

  private RunConfig.Exchange exchange(StrategyKind strategy) {
    RunConfig.Overlap overlap =
        v.is("exchange.overlap", "auto")
            ? RunConfig.Overlap.AUTO
            : v.flag("exchange.overlap") ? RunConfig.Overlap.ON : RunConfig.Overlap.OFF;
    if (overlap != RunConfig.Overlap.OFF && strategy != StrategyKind.ASYNC) {
      throw v.invalid(
          "exchange.overlap",
          "false with strategy = "
              + strategy
              + ": synchronous rounds wait, and relay.overlap and gossip.overlap are for workers"
              + " without a server");
    }
    long bits = v.integer("exchange.bits", 4, 32);
    if (bits != 32 && bits != 8 && bits != 4) {
      throw v.invalid("exchange.bits", "32, 8 or 4");
    }
    if (bits != 32 && strategy != StrategyKind.ASYNC && strategy != StrategyKind.SYNC) {
      throw v.invalid(
          "exchange.bits",
          "32 with strategy = " + strategy + ": messages between neighbours are not quantized");
    }
    String name =
        bits != 32 && v.is("exchange.codec", "none") ? bits + "-bit" : v.text("exchange.codec");
    MethodChoice codec = MethodKind.CODEC.choose(v, strategy, name);
    return new RunConfig.Exchange(
        overlap,
        codec,
        RunConfig.ErrorFeedback.valueOf(
            v.oneOf("exchange.error-feedback", "auto", "on", "off").toUpperCase(Locale.ROOT)),
        v.count("exchange.flush-every", 0),
        v.within("exchange.step-ahead", 0, 1),
        v.flag("exchange.on-device"));
  }

  /** The number of local steps per round. */
  private RunConfig.Steps steps(StrategyKind strategy) {
    int count = v.count("local-steps.count", 1);
    boolean dynamic = v.flag("local-steps.dynamic");
    String name = v.text("local-steps.schedule");
    if (name.equals("auto")) {
      // Rounds wait for the slowest worker anyway, and giving it fewer steps would change the
      // algorithm.
      name = dynamic && strategy == StrategyKind.ASYNC ? "dylu" : "fixed";
    }
    if (name.equals("dylu")) {
      v.integer("local-steps.least", 1, count);
    }
    return new RunConfig.Steps(count, MethodKind.LOCAL_STEPS.choose(v, strategy, name));
  }

  private RunConfig.Outer outer(int workers, StrategyKind strategy) {
    boolean rounds = strategy == StrategyKind.SYNC;
    MethodChoice rule = MethodKind.OUTER.choose(v, strategy);
    boolean averages =
        MethodKind.OUTER.methods().find(rule.name()).map(OuterProvider::averages).orElse(false);
    double weight =
        v.is("outer.weight", "by-speed")
            ? ServerPlan.BY_SPEED
            : v.is("outer.weight", "auto")
                ? (averages || rounds ? 1 : 1 / Math.sqrt(workers))
                : v.above0("outer.weight");
    return new RunConfig.Outer(
        rule,
        v.above0("outer.rate"),
        v.below("outer.momentum", 0, 1),
        v.within("outer.weight-decay", 0, 1e3),
        rounds ? 1 : workers,
        weight,
        averaging(),
        v.is("outer.average", "off") ? 0 : v.below("outer.average", 1e-9, 1),
        aggregation(strategy),
        clipping());
  }

  private RoundCoordinator.Averaging averaging() {
    return RoundCoordinator.Averaging.valueOf(
        v.oneOf("outer.averaging", "uniform", "tokens", "quality").toUpperCase(Locale.ROOT));
  }

  private RunConfig.Grace grace(int workers) {
    boolean slack = v.is("grace.window", "slack");
    if (slack && !v.is("exchange.overlap", "auto") && !v.flag("exchange.overlap")) {
      throw v.invalid(
          "grace.window",
          "a duration or auto, or exchange.overlap = true: workers that wait for every answer have"
              + " no slack");
    }
    boolean predictive = v.flag("grace.predictive");
    GraceWindow window =
        v.is("grace.window", "auto")
            ? GraceWindow.ofRound(0.25)
            : slack
                ? GraceWindow.ofSlack(0.5)
                : new GraceWindow(v.seconds("grace.window"), predictive);
    int quorum = (int) v.integer("grace.quorum", 0, workers);
    int together = v.count("grace.together", 0);
    if (together > 0 && quorum == 0) {
      throw v.invalid("grace.together", "0, or grace.quorum >= 1");
    }
    return new RunConfig.Grace(window.after(quorum, together));
  }

  private RunConfig.Staleness staleness(StrategyKind strategy) {
    return new RunConfig.Staleness(
        MethodKind.STALENESS.choose(v, strategy),
        v.is("staleness.max", "off")
            ? OptionalLong.empty()
            : OptionalLong.of(v.integer("staleness.max", 0, Long.MAX_VALUE)),
        v.within("staleness.compensation", 0, 1e9));
  }

  private RunConfig.Guard guard() {
    int window = (int) v.integer("guard.norm-window", 1, 100_000);
    int within = (int) v.integer("guard.quarantine-within", 1, Long.SIZE);
    double factor = orOff("guard.norm-factor");
    if (!(factor > 1)) {
      throw v.invalid("guard.norm-factor", "a number > 1, or off");
    }
    return new RunConfig.Guard(
        factor,
        window,
        (int) v.integer("guard.norm-warmup", 1, window),
        (int) v.integer("guard.quarantine-after", 0, within),
        within,
        v.count("guard.probation", 1),
        v.flag("guard.outliers"));
  }

  private RunConfig.Privacy privacy() {
    double delta = v.above0("privacy.delta");
    if (!(delta < 1)) {
      throw v.invalid("privacy.delta", "a number, 0 < delta < 1");
    }
    double sampling = v.above0("privacy.sampling");
    if (!(sampling <= 1)) {
      throw v.invalid("privacy.sampling", "a number, 0 < sampling <= 1");
    }
    return new RunConfig.Privacy(
        orOff("privacy.epsilon"),
        delta,
        v.above0("privacy.clip"),
        v.is("privacy.noise", "auto") ? 0 : v.above0("privacy.noise"),
        sampling,
        v.flag("privacy.secure-aggregation"),
        v.above0("privacy.range"),
        v.texts("privacy.personal"));
  }

  private MethodChoice aggregation(StrategyKind strategy) {
    MethodChoice rule = MethodKind.AGGREGATION.choose(v, strategy);
    if (RunConfig.Outer.isMean(rule)) {
      return rule;
    }
    boolean several =
        strategy == StrategyKind.SYNC
            || strategy == StrategyKind.ASYNC && collects(v.text("outer.rule"));
    if (!several) {
      throw v.invalid(
          "outer.aggregation.rule",
          "mean: other rules combine several pushes, so they need strategy = sync, or async with"
              + " outer.rule = "
              + String.join(
                  " or ",
                  MethodKind.OUTER.methods().names().stream()
                      .filter(RunConfigParser::collects)
                      .toList()));
    }
    if (averaging() != RoundCoordinator.Averaging.UNIFORM) {
      throw v.invalid(
          "outer.averaging", "uniform: only outer.aggregation.rule = mean weights pushes");
    }
    if (clipping().active()) {
      throw v.invalid(
          "outer.aggregation.rule", "mean while outer.clip is on: other rules do not clip");
    }
    return rule;
  }

  /** Whether an outer rule buffers pushes, so that an aggregation rule can combine them. */
  private static boolean collects(String outerRule) {
    return MethodKind.OUTER
        .methods()
        .find(outerRule)
        .flatMap(OuterProvider::stepOfBuffer)
        .isPresent();
  }

  private RunConfig.Clip clipping() {
    return new RunConfig.Clip(orOff("outer.clip.median"), orOff("outer.clip.norm"));
  }

  private double orOff(String key) {
    return v.is(key, "off") ? Double.POSITIVE_INFINITY : v.above0(key);
  }

  private RunConfig.Topology topology(StrategyKind strategyKind) {
    String fitting = strategyKind == StrategyKind.RELAY ? "binary-tree" : "ring";
    String kind = v.is("topology.kind", "auto") ? fitting : v.text("topology.kind");
    // A run with a server builds no graph, and accepts any name.
    boolean used = strategyKind == StrategyKind.RELAY || strategyKind == StrategyKind.GOSSIP;
    return new RunConfig.Topology(
        kind,
        MethodKind.GRAPH.choose(v, strategyKind, used ? kind : fitting),
        v.oneOf("topology.weights", "metropolis-hastings", "max-degree", "edge"),
        v.above0("topology.edge-weight"),
        v.flag("topology.lazy"));
  }

  /** The settings of the strategy's own section; the other one is only checked. */
  private RunConfig.Peers peers(StrategyKind strategy) {
    boolean doubleTrees = v.oneOf("relay.trees", "single", "double").equals("double");
    RunConfig.Peers relay = peers(MethodKind.RELAY, StrategyKind.RELAY, doubleTrees);
    RunConfig.Peers gossip = peers(MethodKind.GOSSIP, StrategyKind.GOSSIP, false);
    return strategy == StrategyKind.RELAY ? relay : gossip;
  }

  private RunConfig.Peers peers(
      MethodKind<PeerProvider> kind, StrategyKind strategy, boolean doubleTrees) {
    return new RunConfig.Peers(
        kind.choose(v, strategy),
        v.flag(strategy + ".asynchronous"),
        v.flag(strategy + ".overlap"),
        doubleTrees,
        v.durationAbove0(strategy + ".timeout"));
  }

  private RunConfig.ModelChoice model(StrategyKind strategy) {
    return new RunConfig.ModelChoice(
        MethodKind.MODEL.choose(v, strategy),
        v.count("model.batch", 1),
        v.count("model.accumulate", 1),
        v.count("model.context", 1),
        v.text("model.init"),
        v.is("model.recompute", "auto") ? Optional.empty() : Optional.of(v.flag("model.recompute")),
        lora(),
        v.text("model.adapter"),
        v.text("model.lora.config"),
        v.text("model.digest"));
  }

  private Optional<LoraConfig> lora() {
    int rank = v.count("model.lora.rank", 0);
    double alpha = v.above0("model.lora.alpha");
    List<String> targets =
        Arrays.stream(v.text("model.lora.targets").split(","))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList();
    if (targets.isEmpty()) {
      throw v.invalid("model.lora.targets", "names of matrices, for example q_proj, v_proj");
    }
    return rank == 0 ? Optional.empty() : Optional.of(new LoraConfig(rank, alpha, targets));
  }

  private RunConfig.DataChoice data(StrategyKind strategy) {
    v.check("data.alpha", Partitions.ALPHA); // Whichever partition is chosen.
    return new RunConfig.DataChoice(
        MethodKind.DATA.choose(v, strategy),
        v.text("data.path"),
        MethodKind.PARTITION.choose(v, strategy));
  }

  private RunConfig.Inner inner(StrategyKind strategy) {
    return new RunConfig.Inner(
        MethodKind.INNER.choose(v, strategy),
        MethodKind.GRADIENT.choose(v, strategy),
        v.above0("inner.rate"),
        v.within("inner.clip", 0, 1e9),
        v.oneOf("inner.state", "keep", "reset").equals("reset"));
  }

  private RunConfig.Mailbox mailbox() {
    RunConfig.Mailbox mailbox = new RunConfig.Mailbox(v.text("mailbox"), v.map("mailboxes"));
    Map<String, String> section = mailbox.section(mailbox.name());
    List<String> registered = MethodKind.MAILBOXES.names();
    if (!mailbox.name().equals("auto")
        && !section.containsKey("policy")
        && !registered.contains(mailbox.name())) {
      throw v.invalid(
          "mailbox",
          "auto, one of "
              + String.join(", ", registered)
              + ", or the name of a section of estafette.mailboxes that has a 'policy' class");
    }
    List<Option<?>> options = new ArrayList<>(List.of(QueueOptions.CAPACITY));
    if (!section.containsKey("policy")) {
      MethodKind.MAILBOXES
          .find(mailbox.name())
          .ifPresent(policy -> options.addAll(policy.methodInfo().options()));
    }
    for (Option<?> option : options) {
      if (section.containsKey(option.name())) {
        v.check("mailboxes." + mailbox.name() + "." + option.name(), option);
      }
    }
    return mailbox;
  }

  private RunConfig.Evaluation evaluation() {
    double every = v.within("evaluation.every", 0, 1);
    if (every == 0) {
      throw v.invalid("evaluation.every", "a share of the run, 0 < every <= 1");
    }
    return new RunConfig.Evaluation(
        every, v.count("evaluation.batches", 1), (int) v.integer("evaluation.sample", 0, 10_000));
  }

  private RunConfig.Channel channel() {
    long term = v.bytes("channel.term");
    // Aeron's largest message is an eighth of a term; its largest MTU is 65504 bytes.
    if (term < 512 * 1024 || term > 1 << 30 || Long.bitCount(term) != 1) {
      throw v.invalid("channel.term", "a power of two, 512KiB … 1GiB");
    }
    return new RunConfig.Channel(
        (int) term,
        (int) v.integer("channel.mtu", 1024, 65504),
        v.is("channel.host", "auto") ? boundHost() : v.text("channel.host"),
        (int) v.integer("channel.port", 0, 65535),
        advertised(),
        v.bytes("channel.shm"));
  }

  private String boundHost() {
    RunConfig.Cluster cluster = cluster();
    return cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
  }

  private RunConfig.Simulation simulation(int workers) {
    List<RunConfig.Simulation.Death> deaths = new ArrayList<>();
    String expected =
        "a list of { at = seconds >= 0, slot = 0 … workers.count - 1, downtime = seconds }";
    for (Config d : v.sections("simulation.deaths", expected)) {
      RunConfig.Simulation.Death death =
          v.get(
              "simulation.deaths",
              expected,
              () ->
                  new RunConfig.Simulation.Death(
                      d.getDouble("at"),
                      d.getInt("slot"),
                      d.hasPath("downtime") ? d.getDouble("downtime") : Double.POSITIVE_INFINITY));
      if (!(death.at() >= 0 && death.downtime() >= 0)
          || d.getDouble("slot") % 1 != 0
          || death.slot() < 0
          || death.slot() >= workers) {
        throw v.invalid("simulation.deaths", expected);
      }
      deaths.add(death);
    }
    return new RunConfig.Simulation(
        v.seconds("simulation.latency"),
        v.within("simulation.bandwidth", 0, Double.MAX_VALUE),
        v.seconds("simulation.server-seconds"),
        v.within("simulation.jitter", 0, 10),
        deaths,
        regions(workers));
  }

  private RunConfig.Simulation.Regions regions(int workers) {
    boolean servers = v.flag("simulation.regions.servers");
    if (servers && !v.is("strategy", "async")) {
      throw v.invalid("simulation.regions.servers", "false, or strategy = async");
    }
    return new RunConfig.Simulation.Regions(
        (int) v.integer("simulation.regions.count", 1, workers),
        servers,
        v.count("simulation.regions.pushes", 1),
        v.within("simulation.regions.merge", 0, 1),
        v.above0("simulation.regions.rate"),
        v.below("simulation.regions.momentum", 0, 1));
  }

  private RunConfig.Cluster cluster() {
    return new RunConfig.Cluster(
        v.text("cluster.host"),
        (int) v.integer("cluster.port", 0, 65535),
        v.text("cluster.bind-host"),
        v.is("cluster.bind-port", "auto")
            ? OptionalInt.empty()
            : OptionalInt.of((int) v.integer("cluster.bind-port", 0, 65535)),
        v.text("cluster.join"),
        v.durationAbove0("cluster.timeout"),
        v.duration("cluster.leave-within"),
        v.oneOf("cluster.failure-detection", "patient", "quick").equals("quick"),
        v.oneOf("cluster.survivors", "majority", "oldest").equals("oldest"));
  }

  /** The address to which others send tensors; empty if it is the one that is bound. */
  private String advertised() {
    String address = v.text("channel.advertise");
    if (!address.isEmpty() && !address.matches("(\\[[0-9a-fA-F:]+]|[A-Za-z0-9._-]+):[0-9]{1,5}")) {
      throw v.invalid("channel.advertise", "HOST:PORT, or nothing");
    }
    return address;
  }

  private RunConfig.Management management() {
    return new RunConfig.Management(
        v.flag("management.enabled"),
        v.text("management.host"),
        v.is("management.port", "auto")
            ? OptionalInt.empty()
            : OptionalInt.of((int) v.integer("management.port", 0, 65535)),
        v.flag("management.writes"),
        v.text("management.user"),
        v.text("management.password-file"));
  }

  private RunConfig.Security security() {
    return new RunConfig.Security(v.text("security.keys"));
  }

  private RunConfig.Faults faults() {
    String plan = v.text("faults.plan");
    boolean enabled = v.flag("faults.enabled");
    if (!plan.isEmpty() && !enabled) {
      throw v.invalid("faults.enabled", "true if faults.plan is set");
    }
    return new RunConfig.Faults(enabled, plan);
  }

  private RunConfig.History history() {
    return new RunConfig.History(
        v.flag("history.record"), v.flag("history.vectors"), v.text("history.folder"));
  }
}
