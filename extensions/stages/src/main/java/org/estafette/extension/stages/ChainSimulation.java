package org.estafette.extension.stages;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.Operation;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.algorithm.stage.chain.StageNeeds;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.cache.Sizes;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.simulation.chain.DryStageWork;
import org.estafette.simulation.chain.OperationTime;
import org.estafette.simulation.chain.RehearsedTime;
import org.estafette.simulation.chain.SimulatedStageFaults;
import org.estafette.simulation.chain.VirtualChain;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.stages.ChainMachines;
import org.estafette.training.feature.stages.ConfiguredStages;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.feature.stages.StagesSection;
import org.estafette.training.simulation.DividedWorkers;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of a simulated worker that is a chain: its stages, and how long they take.
 *
 * <p>Each stage takes its share of {@code workers.step-seconds}, a third of it for the forward
 * passes. A link is as slow as the worse of its two machines' lines, and the coordinator's line has
 * no limit.
 */
final class ChainSimulation implements DividedWorkers.Worker, AutoCloseable {
  /** A step of a whole model is a forward pass and a backward pass of twice its length. */
  private static final int PASSES = 3;

  private final RunConfig config;
  private final ConfiguredStages stages;
  private final int slot;
  private final ChainMachines machines;
  private final Chain placed;
  private final Schedule schedule;
  private final ChainPlan plan;
  private final List<StageParts> hosts = new ArrayList<>();
  private final List<StageModel> probes = new ArrayList<>();
  private final ChainTrainer trainer;
  private final RehearsedTime time;

  /**
   * @param encoder of the worker; null if its pushes are not encoded
   * @param leases supplies vectors of the model's length
   */
  ChainSimulation(
      ConfiguredStages stages,
      ChainMachines machines,
      SimulatedStageFaults faults,
      int slot,
      int incarnation,
      @Nullable PushEncoder encoder,
      Supplier<Lease> leases) {
    this.config = machines.config();
    this.stages = stages;
    this.slot = slot;
    this.machines = machines;
    this.placed = machines.place(stages.costs());
    this.schedule = stages.schedule();
    this.plan =
        stages.plan(incarnation, machines.members(placed, stages.costs()), placed.recomputes());
    long key = CounterRandom.key(config.seed(), slot, incarnation);
    this.time =
        new RehearsedTime(
            plan,
            this::dryStage,
            link -> stages.newTrainer(plan, 0, null, link),
            round ->
                (stage, operation) ->
                    seconds(stage, operation)
                        * jitter(CounterRandom.key(key, round, stage), operation),
            machines.links(plan),
            faults,
            leases);
    this.trainer = stages.newTrainer(plan, 0, encoder, new VirtualChain(plan, this::stage));
  }

  private Stage stage(int index, PacketSender sender) {
    StageParts host = stages.newSimulatedHost();
    hosts.add(host);
    return Uncheck.get(() -> host.stage(plan, index, false, sender));
  }

  private Stage dryStage(int index, PacketSender sender) {
    StageModel probe = stages.probe(plan, index);
    probes.add(probe);
    return new Stage(
        plan, index, schedule, new DryStageWork(probe.layout().length(), probe::boundary), sender);
  }

  private double seconds(int stage, Operation operation) {
    boolean recomputes = StageNeeds.of(schedule, plan.position(stage)).recomputes();
    // Chats may be dealt out to more sequences than a step has, which adds no work.
    double tokens =
        ChainMachines.stepTokens(config) * operation.tokens() / plan.batchSize() / plan.length();
    return placed.shares().get(stage).seconds()
        * tokens
        * OperationTime.passes(operation, recomputes)
        / PASSES;
  }

  private double jitter(long key, Operation operation) {
    double jitter = config.simulation().jitter();
    if (jitter == 0) {
      return 1;
    }
    long seed =
        CounterRandom.key(
            key, operation.number(), operation.kind() == Operation.Kind.FORWARD ? 0 : 1);
    return Math.exp(jitter * new SplittableRandom(seed).nextGaussian() - jitter * jitter / 2);
  }

  @Override
  public LocalTrainer trainer() {
    return trainer;
  }

  @Override
  public RehearsedTime time() {
    return time;
  }

  /** The machines that the worker's next incarnation has. */
  ChainMachines survivors() {
    return time.lost().isPresent() ? machines.without(plan.host(time.lost().getAsInt())) : machines;
  }

  @Override
  public double stepSeconds() {
    return placed.seconds() * ChainMachines.stepTokens(config);
  }

  /** Who has which layers, in a line for each stage. */
  List<String> division() {
    return IntStream.range(0, plan.size())
        .mapToObj(s ->
            Texts.format(
                "%s, stage %d: %s%s at speed %s%s",
                PeerId.worker(slot),
                s,
                plan.stages().get(s).layers(),
                s == plan.size() - 1 ? " and the output" : "",
                StagesSection.of(config).simulated().speeds().get(plan.host(s) - 1),
                s == plan.size() - 1 ? "" : link(s)))
        .toList();
  }

  private String link(int stage) {
    double bandwidth = machines.bandwidth(plan.host(stage), plan.host(stage + 1));
    return "; sends "
        + (plan.stages().get(stage).eightBits() ? "8 bits" : "float32")
        + (Double.isFinite(bandwidth) ? " at " + Sizes.bytes((long) bandwidth) + "/s" : "");
  }

  /** A line with each stage's busy share; null before the first round. */
  @Nullable String busy() {
    return Double.isNaN(time.busyShare(0))
        ? null
        : IntStream.range(0, plan.size())
            .mapToObj(s -> Math.round(100 * time.busyShare(s)) + " %")
            .collect(
                Collectors.joining(", ", PeerId.worker(slot) + " was busy for ", " of its rounds"));
  }

  @Override
  public void close() {
    trainer.close();
    time.close();
    probes.forEach(StageModel::close);
    hosts.forEach(StageParts::close);
  }
}
