package org.estafette.lab.chaos;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.algorithm.train.StepScale;
import org.estafette.fault.FaultPlan;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.simulation.SimulationPlan;

/**
 * A small run with a server, whose settings and faults are all derived from a seed.
 *
 * @param synchronous whether the server closes rounds
 * @param timeout seconds after which a worker retransmits
 * @param grace window of an asynchronous server
 * @param secondsPerUpdate time that the server takes for an update
 * @param saveEvery seconds between two saved states
 * @param overlap whether workers keep training while their pushes are in flight
 * @param codec codec of pushes and answers, with error feedback; empty for none
 * @param task what the workers learn
 */
record ChaosCase(
    long seed,
    int workers,
    boolean synchronous,
    double timeout,
    GraceWindow grace,
    double secondsPerUpdate,
    double saveEvery,
    FaultPlan faults,
    boolean overlap,
    String codec,
    Task task) {
  enum Task {
    /** Two quadratics, one for each shard. */
    QUADRATICS,
    /** Shared steps of a {@link RewardTrainer}. */
    REWARDS
  }

  private static final Methods<CodecProvider> CODECS = Methods.of(CodecProvider.class);

  static final int DIMENSION = 4;
  private static final int ENCODED_DIMENSION = 64;
  static final int PERIOD = 3;
  static final int STEPS = 400;
  static final double FAULTY_SECONDS = 60;

  static ChaosCase of(long seed) {
    long key = CounterRandom.key(seed, 0xC4A05);
    int workers = 1 + (int) CounterRandom.below(key, 0, 6);
    boolean synchronous = CounterRandom.below(key, 1, 3) == 0;
    return new ChaosCase(
        seed,
        workers,
        synchronous,
        1 + 4 * CounterRandom.uniform(key, 2),
        CounterRandom.below(key, 3, 2) == 0
            ? GraceWindow.NONE
            : new GraceWindow(0.5 * CounterRandom.uniform(key, 4), false),
        CounterRandom.below(key, 5, 2) == 0 ? 0 : 0.3 * CounterRandom.uniform(key, 6),
        1 + 6 * CounterRandom.uniform(key, 7),
        new RandomFaultPlans(workers, FAULTY_SECONDS, 0.7 + 3 * CounterRandom.uniform(key, 8), true)
            .plan(seed),
        !synchronous && CounterRandom.below(key, 9, 3) == 0,
        "",
        Task.QUADRATICS);
  }

  /** The same run with a random codec, for half of the seeds. */
  ChaosCase encoded() {
    long key = CounterRandom.key(seed, 0xC0DEC);
    List<CodecProvider> codecs =
        CODECS.all().stream()
            .filter(c -> c.feedback() != FeedbackUse.OWN || c.methodInfo().name().equals("auto"))
            .toList();
    String drawn =
        CounterRandom.below(key, 0, 2) == 0
            ? ""
            : codecs.get((int) CounterRandom.below(key, 1, codecs.size())).methodInfo().name();
    return with(drawn, task);
  }

  ChaosCase withRewards() {
    return with(codec, Task.REWARDS);
  }

  private ChaosCase with(String otherCodec, Task otherTask) {
    return new ChaosCase(
        seed,
        workers,
        synchronous,
        timeout,
        grace,
        secondsPerUpdate,
        saveEvery,
        faults,
        overlap,
        otherCodec,
        otherTask);
  }

  boolean byEpochs() {
    return task == Task.REWARDS;
  }

  /** With rewards, the last of several workers joins late. */
  List<SimulationPlan.Join> joins() {
    return task == Task.REWARDS && workers > 1
        ? List.of(new SimulationPlan.Join(Math.floorMod(seed, 20), workers - 1))
        : List.of();
  }

  int dimension() {
    return codec.isEmpty() ? DIMENSION : ENCODED_DIMENSION;
  }

  /** Codecs encode float32. */
  Precision precision() {
    return codec.isEmpty() ? Precision.FLOAT64 : Precision.FLOAT32;
  }

  PushEncoder encoder() {
    CodecProvider provider = CODECS.get(codec);
    PushEncoder encoder = PushEncoder.of(provider, request(provider)).orElseThrow();
    encoder.link(100); // Bytes per second: slow enough for "auto" to compress.
    return encoder;
  }

  private CodecProvider.Request request(CodecProvider provider) {
    OptionValues defaults = OptionValues.of(provider.methodInfo().options(), Map.of());
    return new CodecProvider.Request(
            Layout.of("x", ENCODED_DIMENSION),
            seed,
            defaults,
            provider.feedback() != FeedbackUse.OWN)
        .flushing(Math.floorMod(seed, 7)); // 0 for never
  }

  private Optional<PushEncoder> answers(Encoding encoding) {
    CodecProvider provider = CODECS.get(encoding.codec());
    return PushEncoder.ofAnswers(provider, request(provider));
  }

  FlatVector initialParameters() {
    FlatVector x = precision().zeros(dimension());
    x.fill(5);
    return x;
  }

  OuterOptimizer outer() {
    return new LinearOuter(
        new DelayedNesterov(0.4, 0.6, synchronous ? 1 : PERIOD, 0.1), dimension(), precision());
  }

  private ServerPlan plan() {
    return switch (task) {
      case QUADRATICS ->
          new ServerPlan(
              1,
              synchronous ? 1 : 0.6,
              new StalenessPolicy.Polynomial(0.5),
              0,
              new LocalSteps.Dynamic(5, 1),
              grace,
              new ShardChoice.Proportional(),
              new long[] {1, 1},
              STEPS,
              ServerPlan.ScheduleScope.RUN,
              seed);
      case REWARDS ->
          new ServerPlan(
                  1,
                  ServerPlan.BY_STEPS,
                  new StalenessPolicy.Constant(),
                  0,
                  new LocalSteps.ByCost(1, 0.5, 0.1, false, saveEvery),
                  grace,
                  new ShardChoice.Shared(),
                  new long[] {1},
                  STEPS,
                  ServerPlan.ScheduleScope.RUN,
                  seed)
              .with(RewardTrainer.RATE, StepScale.NORMALIZED)
              .with(
                  GuardPlan.STANDARD.withRewards(
                      new GuardPlan.Rewards(RewardTrainer.GROUP_TOKENS, false)));
    };
  }

  Server server() {
    ServerPlan plan = plan().withOverlap(overlap);
    Server server =
        synchronous
            ? ParameterServer.synchronous(
                plan, initialParameters(), outer(), RoundTerms.mean(workers, 5))
            : new ParameterServer(plan, initialParameters(), outer());
    return codec.isEmpty() ? server : new EncodingServer(server, this::answers);
  }

  /** The curvature of the functions in one element. */
  static int curvature(int element) {
    return 1 + element % DIMENSION;
  }

  /** f_s(x) = ½ Σ c_j·(x_j − s)², one per shard. */
  private LocalTrainer quadratics() {
    return new ReferenceTrainer(
        dimension(),
        (shard, step, x, g) -> {
          double loss = 0;
          for (int j = 0; j < x.length(); j++) {
            double d = x.get(j) - shard;
            g.set(j, curvature(j) * d);
            loss += 0.5 * curvature(j) * d * d;
          }
          return loss;
        },
        t -> 0.02);
  }

  LocalTrainer trainer() {
    LocalTrainer exact =
        switch (task) {
          case QUADRATICS -> quadratics();
          case REWARDS -> new RewardTrainer(dimension(), seed);
        };
    return codec.isEmpty() ? exact : new RoundedTrainer(exact);
  }
}
