package org.estafette.training.exchange;

import static org.estafette.algorithm.scheduler.Constants.MOST_WEIGHT;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.algorithm.peer.PeerMembership;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.algorithm.peer.PeerProgress;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.scheduler.OptimizerLimits;
import org.estafette.algorithm.scheduler.Scheduler;
import org.estafette.algorithm.scheduler.fixed.WholeStepRoster;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.Engine;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.method.ConfiguredGraph;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.FeedKind;
import org.jspecify.annotations.Nullable;

/** Updates meet among neighbours, by gossip or along a relay tree. */
public final class DecentralizedExchange extends Exchange {
  /** Messages that a worker may hold of each neighbour. */
  private static final int PER_NEIGHBOUR = 6;

  /** The cap on an update's weight in a graph of few neighbours, where it spreads slowly. */
  private static final int SMALL_GRAPH = 4;

  /** The most workers in a graph that was chosen for a few: more would mix too slowly. */
  private static final int PLACES_OF_SMALL_GRAPH = 8;

  /** A graph grows as workers join, so a port keeps room for a graph of this many workers. */
  private static final int LARGE_GRAPH = 128;

  private final RunConfig config;

  public DecentralizedExchange(Setup setup) {
    super(setup);
    this.config = setup.config();
  }

  /**
   * A worker of run {@code run}.
   *
   * @param first its initial parameters, which it owns from now on
   * @param joins whether the others are training already, so that it copies the parameters of one
   *     of them
   * @param stepsBefore the steps that each worker had taken when the rounds were last counted from
   *     0
   * @param longestStep the coordinator's {@link #longestStep}, since this node's rate may be wrong
   */
  public CoordinatedPeer newPeer(
      long run,
      Float32Vector first,
      boolean joins,
      long stepsBefore,
      double longestStep,
      CoordinatedPeer.Reports reports) {
    return new CoordinatedPeer(
        ConfiguredPeers.worker(config, run, setup().model().trained(), first, joins),
        assigns()
            ? new CoordinatedPeer.Steps.Assigned(setup().feed().shards())
            : new CoordinatedPeer.Steps.Own(order -> inRun(order, stepsBefore)),
        longestStep,
        noticeSeconds(),
        reports);
  }

  /** A worker reports three times in each timeout, so that one report may be lost. */
  private double noticeSeconds() {
    return config.peers().awaitsSteps() && !ConfiguredPeers.asynchronous(config)
        ? config.peers().timeout().toNanos() / 3e9
        : Double.POSITIVE_INFINITY;
  }

  private TrainOrder inRun(TrainOrder order, long stepsBefore) {
    Feed feed = setup().feed();
    long shard = order.shard();
    long first = feed.firstStepOfPeer(order.shard());
    if (!assigns() && feed.shards() > 1 && !ownShards()) {
      // The worker visits all shards, at step numbers that no other worker uses.
      shard += CounterRandom.bits(0, order.shardStep()) >>> 2;
      first = order.shard() * feed.budget().steps();
    }
    return new TrainOrder(
        order.steps(),
        Math.floorMod(shard, feed.shards()),
        order.shardStep() + stepsBefore + first,
        order.scheduleStep() + positionAfter(stepsBefore),
        order.scheduleStride(),
        0,
        order.share());
  }

  /** Whether each worker keeps its shard. Only weights by agreement obey {@code shards.choice}. */
  private boolean ownShards() {
    return !assigns()
        && setup().feed().shards() > 1
        && (!config.server().outer().byAgreement()
            || config.shards().choice().name().equals("own"));
  }

  /** The position in the learning-rate schedule after that many steps of each worker. */
  public double positionAfter(long steps) {
    return steps * (config.schedule().perShard() ? 1.0 : config.workers().count());
  }

  /** Whether the coordinator assigns the samples, so that each is taken once. */
  public boolean assigns() {
    return setup().feed().assigned();
  }

  /** The ledger of a run that resumes from that state, or of a new run if the state is null. */
  public PeerLedger newLedger(@Nullable ServerState resume, PeerLedger.Workers workers) {
    Feed feed = setup().feed();
    BatchSize batch = feed.budget().batch();
    SampleLedger shared =
        assigns() || feed.sharing() instanceof ShardChoice.InStretches
            ? new SampleLedger(feed.sharing(), feed.shards(), batch.samples())
            : null;
    return new PeerLedger(
        new RunCoordinator(batch, feed.budget().steps(), shared),
        PeerProgress.of(resume, batch),
        ConfiguredPeers.plan(config, 0),
        ConfiguredPeers.handOver(config),
        workers);
  }

  /**
   * The state that a checkpoint stores for the workers' mean model.
   *
   * @param budget the run's present length in steps
   * @param incarnations the last one of each slot
   */
  public ServerState state(
      FlatVector mean,
      PeerProgress progress,
      long budget,
      long generation,
      Map<Integer, Integer> incarnations) {
    long[] shards = new long[setup().feed().dataset().shards()];
    Arrays.fill(shards, progress.steps() / config.workers().count());
    List<WorkerRecord> records =
        incarnations.entrySet().stream()
            .map(e ->
                new WorkerRecord(
                    e.getKey(),
                    e.getValue(),
                    0,
                    0,
                    Double.NaN,
                    0,
                    false,
                    false,
                    0,
                    0,
                    0,
                    0,
                    0,
                    false,
                    null,
                    null))
            .toList();
    return new ServerState(
        ServerState.SCHEMA,
        generation,
        progress.rounds(),
        0,
        progress.steps(),
        progress.tokens(),
        0,
        wholeSteps(progress) >= budget,
        shards,
        records,
        List.of(),
        Double.NaN,
        new LinkedHashMap<>(Map.of(ServerState.PARAMETERS, mean)),
        GuardState.NONE,
        progress.open(),
        null,
        samplesToSave(progress));
  }

  private long samplesToSave(PeerProgress progress) {
    long implied =
        setup().feed().budget().batch().samplesIn(progress.steps(), progress.tokens(), 0);
    return progress.samples() != implied ? progress.samples() : 0;
  }

  /** The steps that each worker is credited with when a run resumes from a mean model. */
  public long stepsBefore(PeerProgress mean) {
    return wholeSteps(mean) / config.workers().count();
  }

  private long wholeSteps(PeerProgress progress) {
    return (long) batches(progress);
  }

  /** The samples that a mean model has been trained on, in batches. */
  public double batches(PeerProgress progress) {
    return (double) progress.samples() / setup().feed().budget().batch().samples();
  }

  private PeerPaces newPaces(int places) {
    LocalSteps schedule = ConfiguredMethods.localSteps(config);
    boolean runWide = !config.schedule().perShard();
    if (!config.server().outer().byAgreement()) {
      // Without weights by agreement, a run by epochs has rounds of equal length.
      LocalSteps steps =
          setup().plan().feed() == FeedKind.EPOCHS
              ? new LocalSteps.Fixed(ConfiguredPeers.plan(config, 0).steps())
              : schedule;
      return new PeerPaces(WholeStepRoster.ofPeers(steps), runWide, PeerPaces.Limits.NONE);
    }
    int neighbours = ConfiguredPeers.maxNeighbours(config);
    IntToDoubleFunction longest =
        workers ->
            ConfiguredPeers.averagesExactly(config)
                ? Double.POSITIVE_INFINITY
                : Math.max(
                    SMALL_GRAPH,
                    1 + Math.max(neighbours, isElastic() ? elasticNeighbours(workers) : 0));
    // The cap on the sum of weights is lower with a scaled learning rate, which has already taken
    // most of the gain: peers notice an overshoot only rounds later.
    double together = config.hasDefault("schedule.scaling") ? MOST_WEIGHT : 1.5;
    StepBudget budget = setup().feed().budget();
    BatchSize batch = budget.batch();
    // A step with rewards reports the tokens of its problems, but learns from their answers.
    double peakRate = config.rewards().enabled() ? Double.NaN : peakRate();
    return new PeerPaces(
        Scheduler.ofPeers(
            schedule, batch, new OptimizerLimits(peakRate, MOST_WEIGHT, false), places),
        runWide,
        new PeerPaces.Limits(longest, together, budget::steps, hasUnlikeShards()));
  }

  private boolean hasUnlikeShards() {
    return ownShards() && !ServerPlans.scriptHasLikeShards(setup().plan());
  }

  private boolean isElastic() {
    return config.topology().graph().name().equals("elastic");
  }

  /** The approximate degree of the elastic graph: two neighbours for each power of two. */
  private static int elasticNeighbours(int workers) {
    return 2 * Integer.numberOfTrailingZeros(Integer.highestOneBit(workers)) - 1;
  }

  /** Chooses who takes part, and at what pace. */
  public PeerMembership newMembership(PeerLedger ledger, PeerMembership.Workers workers) {
    boolean needsAll =
        ConfiguredMethods.localSteps(config).usesAll()
            || hasUnlikeShards()
            || !config.server().outer().byAgreement()
            || ConfiguredPeers.asynchronous(config);
    boolean smallGraph = !needsAll && !isElastic() && config.workers().count() <= SMALL_GRAPH;
    int places = smallGraph ? PLACES_OF_SMALL_GRAPH : Integer.MAX_VALUE;
    return new PeerMembership(ledger, newPaces(places), needsAll, config.server().guard(), workers);
  }

  /** The largest root mean square of a sound step's change to the parameters; 0 if unknown. */
  public double longestStep() {
    // By default 10 times the rate, which is Adam's longest step.
    double longest = config.server().guard().normFactor() / 3 * peakRate();
    return Double.isFinite(longest) ? longest : 0;
  }

  private double peakRate() {
    long steps = setup().feed().budget().steps();
    return setup().plan().feed() == FeedKind.PROGRAMS_OWN
        ? Double.NaN
        : ConfiguredMethods.optimizer(config)
            .stepScale()
            .peakRate(ConfiguredMethods.rate(config, steps), steps);
  }

  @Override
  public PortPlan port(int local, int served) {
    // A worker keeps the newest message of each neighbour and part while those of the next
    // exchanges arrive. With fewer buffers, it could block the message that it is waiting for. The
    // port allocates buffers only on demand.

    int workers = Math.max(LARGE_GRAPH, config.workers().count());
    return port(
        local, served, Math.max(neighbours(), 2 + ConfiguredPeers.maxNeighbours(config, workers)));
  }

  private PortPlan port(int local, int served, long most) {
    long all = PER_NEIGHBOUR * most * local + served + 2L;
    return PortPlan.holding((int) Math.min(Integer.MAX_VALUE, all))
        .withSpares(setup().plan(), local);
  }

  /** The most workers that one worker hears from. */
  private long neighbours() {
    int count = config.workers().count();
    return Math.min(count, 2 + ConfiguredPeers.maxNeighbours(config));
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("strategy", config.strategy());
    facts.put("graph", ConfiguredGraph.describe(config));
    return facts;
  }

  @Override
  public Footprint workerFootprint(Engine.Site site, boolean slowLink) {
    return new WorkerFootprint(setup(), site).withNeighbours();
  }

  @Override
  protected Footprint ofCoordinator(NodeFootprint node) {
    return node.vectors("run", "mean model, and the next one with its sum", 3)
        .plus(node.inBackground("run"))
        .plus(ofPort(node, port(node.local(), node.local() + node.remote(), neighbours())));
  }

  @Override
  Footprint ofNode(NodeFootprint node) {
    return ofPort(node, port(node.local(), 0, neighbours()));
  }

  private Footprint ofPort(NodeFootprint node, PortPlan port) {
    long elsewhere = Math.min(config.workers().count() - node.local(), neighbours());
    return node.vectors("channel", "neighbours' messages", port.capacity())
        .plus(node.vectors("channel", "messages to neighbours", neighbours() * node.local()))
        .plus(node.streams(Math.max(node.remote(), elsewhere)));
  }

  @Override
  long betweenWorkers(long streamBytes) {
    return streamBytes / 2;
  }
}
