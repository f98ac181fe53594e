package org.estafette.training.exchange;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.outer.RuleTraits;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.RoundTerms;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Precision;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StrategyWords;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.engine.Engine;
import org.estafette.training.method.ConfiguredMailbox;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.ExchangeKind;
import org.estafette.training.plan.Refinement;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/** Updates meet at a server: as they arrive, or in synchronous rounds. */
public non-sealed class CentralExchange extends Exchange {
  /** How long the first synchronous round waits for all workers to join. */
  protected static final double QUORUM_SECONDS = 30;

  /** With fewer parameters, the messages of a direct exchange would be mostly headers. */
  private static final long FEWEST_FOR_DIRECT = 1 << 20;

  private final RunConfig config;

  public CentralExchange(Setup setup) {
    super(setup);
    this.config = setup.config();
  }

  /** The server of run {@code run}. It owns {@code parameters} from now on. */
  public final Server newServer(long run, Float32Vector parameters) {
    return newServer(run, parameters, Protection.randomKey());
  }

  /**
   * A server whose noise, if its protection adds any, is derived from a key, for reproducible
   * simulations.
   *
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public Server newServer(long run, Float32Vector parameters, byte[] key) {
    ServerPlan plan = serverPlan(run);
    if (setup().plan().exchange() != ExchangeKind.SYNC) {
      Server server =
          new ParameterServer(plan, parameters, newOuter(), ConfiguredMailbox.method(config));
      return mayBeDirect() ? setup().codecs().direct(server, run) : encoding(server);
    }
    Protection protection = setup().protection();
    return encoding(
        protection.protect(
            ParameterServer.synchronous(
                plan,
                parameters,
                newOuter(),
                new RoundTerms(
                    config.server().outer().averaging(),
                    protection
                        .aggregation(key)
                        .orElseGet(() -> ConfiguredMethods.aggregation(config)),
                    config.workers().count(),
                    QUORUM_SECONDS))));
  }

  /** Whether members may {@linkplain org.estafette.algorithm.server.direct exchange directly}. */
  private boolean mayBeDirect() {
    return whyThroughCoordinator().isEmpty();
  }

  private Optional<String> whyThroughCoordinator() {
    return switch (config.exchange().route()) {
      case DIRECT -> Optional.empty(); // The planner has refused what does not go with it.
      case COORDINATOR -> Optional.of("exchange.route = coordinator");
      case AUTO ->
          setup()
              .plan()
              .refusalOf(Refinement.DIRECT_ROUTE)
              .map(refusal -> refusal.against(Refinement.DIRECT_ROUTE, config))
              .or(() ->
                  setup().codecs().parameters() < FEWEST_FOR_DIRECT
                      ? Optional.of("so few trained parameters: slices would be mostly headers")
                      : Optional.empty());
    };
  }

  private String route() {
    return whyThroughCoordinator()
        .map(why -> "through the coordinator, because of " + why)
        .orElse(
            "members on slow links exchange directly"
                + (config.exchange().route() == ExchangeSection.Route.AUTO
                    ? ", unless the coordinator's line is the faster way"
                    : ""));
  }

  /** Lets a worker that can reach the other members exchange directly, if the run allows it. */
  public final ServerWorker reachingOthers(ServerWorker worker) {
    return mayBeDirect() ? setup().codecs().direct(worker) : worker;
  }

  protected final ServerPlan serverPlan(long run) {
    return ServerPlans.of(setup().plan(), run, setup().feed());
  }

  /** A new outer optimizer for the whole model. */
  protected final OuterOptimizer newOuter() {
    return ConfiguredMethods.outer(config, setup().model().trained().length(), Precision.FLOAT32);
  }

  /** A server that encodes its answers as its workers encode their pushes. */
  protected final Server encoding(Server plain) {
    return setup().codecs().encoding(plain);
  }

  /**
   * A worker of run {@code run}.
   *
   * @param timeout seconds without an answer after which it asks again
   * @param secondsPerStep expected duration of a local step; NaN if unknown
   * @param encoder of this worker alone; null if its pushes are not encoded
   */
  public final ServerWorker newWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    return newWorker(run, timeout, secondsPerStep, encoder, Protection.randomKey());
  }

  /** A worker for a script that has made its own initial parameters. */
  public final ServerWorker newScriptWorker(
      long run, double timeout, PushEncoder encoder, InitialParameters own) {
    ServerWorker plain = plainWorker(run, timeout, Double.NaN, encoder);
    ServerWorker worker =
        setup().codecs().encoding(plain, encoder, config.exchange().stepAhead(), own);
    return setup().protection().protect(worker, Protection.randomKey());
  }

  /**
   * A worker whose masks are derived from a given secret, for reproducible simulations.
   *
   * @param secret of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public final ServerWorker newWorker(
      long run,
      double timeout,
      double secondsPerStep,
      @Nullable PushEncoder encoder,
      byte[] secret) {
    ServerWorker plain = plainWorker(run, timeout, secondsPerStep, encoder);
    ServerWorker worker =
        encoder == null
            ? plain
            : setup().codecs().encoding(plain, encoder, config.exchange().stepAhead());
    return setup().protection().protect(worker, secret);
  }

  /** The worker that the codec and the protection then wrap. */
  protected ServerWorker plainWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    // In a synchronous round the answer comes after the slowest worker's push, however long that
    // takes. So a worker repeats its push only if an injected fault may have dropped it.
    boolean repeats = !config.synchronous() || config.faults().enabled();
    return new LocalSgdWorker(run, repeats ? timeout : Double.POSITIVE_INFINITY, secondsPerStep);
  }

  @Override
  public PortPlan port(int local, int served) {
    return PortPlan.withServer(setup().plan(), setup().vectorBytes(), local, served);
  }

  @Override
  public final Map<String, String> facts() {
    Optional<String> gain = ConfiguredMethods.gainText(config, ConfiguredMethods.gain(config));
    String mailbox =
        ConfiguredMailbox.hasOwnMethod(config) ? ", mailbox " + config.mailbox().name() : "";
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put(
        "strategy",
        StrategyWords.of(config.strategy()) + mailbox + gain.map(text -> ", " + text).orElse(""));
    if (setup().plan().othersCanJoin() || config.simulation().lines() != null) {
      facts.put("route", route());
    }
    return facts;
  }

  @Override
  public final Footprint workerFootprint(Engine.Site site, boolean slowLink) {
    return new WorkerFootprint(setup(), site).withServer(slowLink);
  }

  @Override
  protected Footprint ofCoordinator(NodeFootprint node) {
    RunPlan plan = setup().plan();
    // Even a worker that joins later may train only some of the parameters.
    boolean partial = setup().model().modular() || EngineKind.trainsParts(plan.config());
    Footprint server = node.ofServer(node.outerVectors(), partial);
    if (config.server().outer().byAgreement()
        && RuleTraits.of(ConfiguredMethods.outer(config, 1, Precision.FLOAT32)).plain()
        && config.schedule().scaling() == 1
        && !config.rewards().enabled()
        && node.local() + node.remote() > 1) {
      server = server.plus(node.vectors("server", "momentum of long rounds", 1));
    }
    if (optimizerSnapshot().isEmpty() || node.local() == 0) {
      return server;
    }
    int moments = ConfiguredMethods.optimizer(config).moments();
    return server.plus(node.vectors("checkpoint", "copy of the inner optimizer", moments));
  }

  @Override
  final Footprint ofNode(NodeFootprint node) {
    return node.ofWorkers();
  }
}
