package org.estafette.actor.config;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.model.ProcessModel;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.server.RoundCoordinator;
import org.estafette.device.ComputePrecision;
import org.estafette.topology.advice.GraphRequirements;
import org.jspecify.annotations.Nullable;

/**
 * A run's configuration, checked. {@code estafette-reference.conf} documents the meaning, unit and
 * range of each value.
 */
public record RunConfig(
    String name,
    long seed,
    StrategyKind strategyKind,
    OwnStrategy ownStrategy,
    long tokens,
    Processors device,
    Workers workers,
    Steps localSteps,
    Exchange exchange,
    Topology topology,
    Peers peers,
    Outer outer,
    Guard guard,
    Privacy privacy,
    Staleness staleness,
    Grace grace,
    Shards shards,
    Inner inner,
    Schedule schedule,
    ModelChoice model,
    DataChoice data,
    Mailbox mailbox,
    Evaluation evaluation,
    Checkpoints checkpoint,
    String runFolder,
    boolean tensorboard,
    Channel channel,
    Cluster cluster,
    Management management,
    Security security,
    Faults faults,
    History history,
    Simulation simulation,
    Config source) {

  /**
   * A user's own strategy; {@code strategyKind} is {@code ASYNC} then.
   *
   * @param className empty if {@code estafette.strategy} names a built-in strategy
   * @param options {@code estafette.strategy-options}
   */
  public record OwnStrategy(String className, Map<String, String> options) {
    /** Whether the user has named a class. */
    public boolean named() {
      return !className.isEmpty();
    }
  }

  /**
   * {@code estafette.history}.
   *
   * @param record whether each process records what happens to every push
   * @param vectors whether the record includes the pushes' vectors
   * @param folder for this node's part; empty for the run's folder
   */
  public record History(boolean record, boolean vectors, String folder) {}

  /**
   * Where models are computed.
   *
   * @param names {@code estafette.device}: one or more devices, assigned to a node's workers in
   *     turn
   * @param precision {@code estafette.compute.precision}; null for each device's fastest
   */
  public record Processors(String names, @Nullable ComputePrecision precision) {
    /** The CPU alone. */
    public static final Processors CPU = new Processors("cpu", ComputePrecision.FLOAT32);
  }

  /** Whether a server waits for the pushes of a whole round. */
  public boolean synchronous() {
    return strategyKind == StrategyKind.SYNC;
  }

  /** Whether workers exchange with their neighbours instead of a server. */
  public boolean withoutServer() {
    return strategyKind == StrategyKind.RELAY || strategyKind == StrategyKind.GOSSIP;
  }

  /**
   * {@code estafette.topology}, with "auto" resolved.
   *
   * @param kind the graph's name as it was written
   */
  public record Topology(
      String kind, MethodChoice graph, String weights, double edgeWeight, boolean lazy) {}

  /**
   * {@code estafette.relay} or {@code estafette.gossip}.
   *
   * @param doubleTrees whether half of the parameters are relayed over a second tree
   * @param timeout after which a round continues without a neighbour's message
   */
  public record Peers(
      MethodChoice method,
      boolean asynchronous,
      boolean overlap,
      boolean doubleTrees,
      Duration timeout) {}

  /** {@code estafette.workers}. */
  public record Workers(int count, List<Double> speeds, double stepSeconds, Duration timeout) {
    /** Relative speed of the worker in that slot; 1 if none is configured. */
    public double speed(int slot) {
      return speeds.isEmpty() ? 1 : speeds.get(slot % speeds.size());
    }
  }

  /** {@code estafette.local-steps}. */
  public record Steps(int count, MethodChoice schedule) {}

  /** Whether workers continue training while a push is under way. */
  public enum Overlap {
    /** They wait. */
    OFF,
    /** Only workers that would otherwise wait long. */
    AUTO,
    /** All workers. */
    ON
  }

  /**
   * {@code estafette.exchange}.
   *
   * @param codec for pushes and answers
   * @param feedback whether what a push leaves out is added to the next one
   * @param flushEvery rounds after which all that was left out is sent; 0 for never
   * @param stepAhead share of what was left out that a worker starts its rounds with
   * @param onDevice whether the node's first device compresses, instead of the CPU
   */
  public record Exchange(
      Overlap overlap,
      MethodChoice codec,
      ErrorFeedback feedback,
      int flushEvery,
      double stepAhead,
      boolean onDevice) {
    /** The settings that differ from the defaults, for the strategy's name. */
    String inWords() {
      return (overlap == Overlap.ON ? " overlapped" : "")
          + (List.of("none", "auto").contains(codec.name()) ? "" : " " + codec.name());
    }
  }

  /** {@code estafette.exchange.error-feedback}. */
  public enum ErrorFeedback {
    /** If the codec needs it. */
    AUTO,
    ON,
    OFF
  }

  /**
   * {@code estafette.outer}, with "auto" resolved.
   *
   * @param rate like {@code momentum} and {@code weightDecay}, an option of the built-in rules that
   *     is also passed to a user's rule
   * @param workers pushes that arrive while each worker sends one: 1 in synchronous rounds
   * @param average decay of the parameters' running mean; 0 if none is kept
   */
  public record Outer(
      MethodChoice rule,
      double rate,
      double momentum,
      double weightDecay,
      int workers,
      double weight,
      RoundCoordinator.Averaging averaging,
      double average,
      MethodChoice aggregation,
      Clip clip) {
    /** Whether the tokens of a push count in its weight. */
    public boolean byTokens() {
      return averaging != RoundCoordinator.Averaging.UNIFORM;
    }

    /** Whether pushes are averaged; other aggregation rules need a buffer. */
    public boolean mean() {
      return isMean(aggregation);
    }

    static boolean isMean(MethodChoice aggregation) {
      return aggregation.name().equals("mean");
    }
  }

  /** {@code estafette.outer.clip}; a limit is infinite if it is off. */
  public record Clip(double median, double norm) {
    /** Whether any limit is set. */
    public boolean active() {
      return Double.isFinite(median) || Double.isFinite(norm);
    }
  }

  /** {@code estafette.guard}; {@code normFactor} is infinite if norms are not checked. */
  public record Guard(
      double normFactor,
      int window,
      int warmup,
      int refusals,
      int within,
      int probation,
      boolean outliers) {}

  /**
   * {@code estafette.privacy}.
   *
   * @param epsilon infinite without differential privacy
   * @param noise relative to {@code clip}; 0 to choose it
   * @param masked whether pushes are hidden from the server
   * @param range largest magnitude of an element of a masked push
   * @param personal name prefixes of tensors that stay with each worker
   */
  public record Privacy(
      double epsilon,
      double delta,
      double clip,
      double noise,
      double sampling,
      boolean masked,
      double range,
      List<String> personal) {
    /** Whether the run is differentially private. */
    public boolean differentiallyPrivate() {
      return Double.isFinite(epsilon);
    }
  }

  /** {@code estafette.staleness}. */
  public record Staleness(MethodChoice policy, OptionalLong max, double compensation) {}

  /** {@code estafette.grace}. */
  public record Grace(GraceWindow window) {}

  /** {@code estafette.shards}, with "auto" resolved. */
  public record Shards(MethodChoice choice, int count) {}

  /** {@code estafette.inner}. */
  public record Inner(
      MethodChoice optimizer, MethodChoice gradient, double rate, double clip, boolean reset) {}

  /** {@code estafette.schedule}. */
  public record Schedule(MethodChoice kind, boolean perShard) {}

  /**
   * {@code estafette.model}.
   *
   * @param batch samples that are processed together
   * @param accumulate batches per local step
   * @param context maximum sequence length in tokens, for language models
   * @param init file or folder with the initial parameters; empty if they are drawn from the seed
   * @param recompute whether to compute activations again for the gradient; empty to decide by the
   *     memory
   * @param lora the adapters that are trained in place of the model; empty if it is trained itself
   * @param adapter folder of an adapter for {@code init} to start from; empty for none
   * @param loraConfig that adapter's configuration, if it is trained on; empty if it is merged
   * @param digest of the files of {@code init} and of the tokenizer; empty if none was recorded
   */
  public record ModelChoice(
      MethodChoice kind,
      int batch,
      int accumulate,
      int context,
      String init,
      Optional<Boolean> recompute,
      Optional<LoraConfig> lora,
      String adapter,
      String loraConfig,
      String digest) {
    /** Samples of a local step. */
    public int stepBatch() {
      return Math.multiplyExact(batch, accumulate);
    }

    /** Whether only the user's processes can compute the model. */
    public boolean external() {
      return kind.name().equals(ProcessModel.KIND);
    }
  }

  /** {@code estafette.data}. */
  public record DataChoice(MethodChoice kind, String path, MethodChoice partition) {}

  /**
   * {@code estafette.mailbox}.
   *
   * @param name a section of {@code estafette.mailboxes} or a registered policy; "auto" for the one
   *     that fits the strategy
   * @param sections {@code estafette.mailboxes}, as text
   */
  public record Mailbox(String name, Map<String, String> sections) {
    /** The keys of a section; empty if it does not exist. */
    public Map<String, String> section(String name) {
      Map<String, String> own = new TreeMap<>();
      sections.forEach((key, value) -> {
        if (key.startsWith(name + ".")) {
          own.put(key.substring(name.length() + 1), value);
        }
      });
      return own;
    }
  }

  /** {@code estafette.evaluation}. */
  public record Evaluation(double every, int batches, int sample) {}

  /** {@code estafette.checkpoint}. */
  public record Checkpoints(Duration every, int keep) {}

  /** {@code estafette.channel}. */
  public record Channel(int term, int mtu, String host, int port, String advertise, long shm) {}

  /** {@code estafette.cluster}. */
  public record Cluster(
      String host,
      int port,
      String bindHost,
      OptionalInt bindPort,
      String join,
      Duration timeout,
      Duration leaveWithin,
      boolean quickDetection,
      boolean oldestSurvives) {}

  /**
   * {@code estafette.management}.
   *
   * @param port empty for "auto": 8558, or a free port if that is in use
   */
  public record Management(
      boolean enabled,
      String host,
      OptionalInt port,
      boolean writes,
      String user,
      String passwordFile) {}

  /**
   * {@code estafette.security}.
   *
   * @param keys folder created by {@code estafette keys create}; empty for none
   */
  public record Security(String keys) {}

  /**
   * {@code estafette.faults}.
   *
   * @param enabled whether faults may be injected
   * @param plan file of a fault plan; empty for none
   */
  public record Faults(boolean enabled, String plan) {}

  /** {@code estafette.simulation}. */
  public record Simulation(
      double latency,
      double bandwidth,
      double serverSeconds,
      double jitter,
      List<Death> deaths,
      Regions regions) {
    /** One of {@code estafette.simulation.deaths}. */
    public record Death(double at, int slot, double downtime) {}

    /**
     * {@code estafette.simulation.regions}.
     *
     * @param servers whether each region has a server
     * @param pushes K, the workers' pushes per push of their region
     * @param merge α
     */
    public record Regions(
        int count, boolean servers, int pushes, double merge, double rate, double momentum) {}
  }

  /** Whether tuning chose the training settings that the user left unset. */
  public boolean tuned() {
    return source.getString("estafette.tuning").equals("on");
  }

  /** A short name such as "async delayed-nesterov", for users and summaries. */
  public String strategy() {
    return switch (strategyKind) {
      case SYNC -> "sync " + outer.rule().name() + exchange.inWords();
      case ASYNC ->
          (ownStrategy.named() ? ownStrategy.className().replaceFirst(".*\\.", "") + " " : "async ")
              + outer.rule().name()
              + (localSteps.schedule().name().equals("fixed")
                  ? ""
                  : " " + localSteps.schedule().name())
              + exchange.inWords();
      case RELAY ->
          (peers.asynchronous() ? "async " : "")
              + "relay "
              + peers.method().name()
              + ", "
              + (peers.doubleTrees() ? "double " : "")
              + topology.kind();
      case GOSSIP ->
          (peers.asynchronous() ? "async " : "")
              + "gossip "
              + peers.method().name()
              + ", "
              + ownGraph().orElse(topology.kind());
    };
  }

  /**
   * The kind of graph that the gossip method defines itself; empty if the configured one is used.
   */
  public Optional<String> ownGraph() {
    return strategyKind == StrategyKind.GOSSIP
        ? MethodKind.GOSSIP
            .methods()
            .find(peers.method().name())
            .filter(p -> p.graphNeeds() instanceof GraphRequirements.OwnGraph)
            .map(p -> ((GraphRequirements.OwnGraph) p.graphNeeds()).kind())
        : Optional.empty();
  }

  /** The number at a key relative to {@code estafette}. */
  public double number(String key) {
    return source.getDouble("estafette." + key);
  }
}
