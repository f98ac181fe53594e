package org.estafette.training.run;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.memory.Footprint;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.stages.Pipeline;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryFit;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.NodeMemory;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.python.EnginePython;

/** Fits a planned run into this machine's memory: whole if it can, and otherwise in stages. */
public final class MachinePlanner {
  private final RunInputs inputs;
  private final RunPlan plan;
  private final Placement placement;
  private final MemoryPlan.Machine machine;

  MachinePlanner(RunInputs inputs, Placement placement, MemoryPlan.Machine machine) {
    this.inputs = inputs;
    this.plan = inputs.plan();
    this.placement = placement;
    this.machine = machine;
  }

  /**
   * How the run fits. Nothing is kept of the sizes that were tried.
   *
   * @param remote whether the server is on another machine, so that the link may turn out to be
   *     slow
   * @throws ConfigException if it does not, with what would fit
   */
  public static MachinePlan fit(RunInputs inputs, Placement placement, boolean remote) {
    return here(inputs, placement).fit(remote);
  }

  static MachinePlanner here(RunInputs inputs, Placement placement) {
    String missing = inputs.engine().missing();
    if (!missing.isEmpty() && (!placement.server() || placement.workers().count() > 0)) {
      throw PlainCause.attach(
          new ConfigException(
              missing
                  + (placement.server()
                      ? "; with --invite and no --workers, only the machines that join need it"
                      : "")),
          EnginePython.MISSING);
    }
    boolean rounds = !placement.server() && inputs.mayRoundBase();
    Placement here = placement.onDevices(inputs.engine().count());
    return new MachinePlanner(
        inputs,
        rounds ? here.allowing(Saving.BASE) : here,
        inputs.engine().machine(inputs.plan().config().device()));
  }

  /** Whether the run fits without becoming a stage against its settings. */
  boolean fitsAsAsked(boolean remote) {
    return asksForStages()
        ? basesOfStages().stream().anyMatch(size -> stages(plan, size).fits())
        : whole(remote).choose().isPresent();
  }

  /**
   * Whether tuning has chosen {@code stash} where {@code flush} may be needed: stages here would
   * not fit without a saving, or those on nodes could not get by with as little memory.
   */
  boolean lacksRoomForStash() {
    RunConfig config = plan.config();
    if (!asksForStages()
        || Extensions.all(RunExtension.class).stream().noneMatch(e -> e.canBeLeaner(config))) {
      return false;
    }
    return plan.othersCanJoin()
        ? !chains(plan, inputs.model()).cutsStepsForAllStages()
        : !stages(plan, RunSize.of(config.model(), 1)).fitsWithoutSavings();
  }

  /** For users, if a GPU's memory is why the run does not {@linkplain #fitsAsAsked fit}. */
  Optional<String> shortageOfGpu(boolean remote) {
    if (machine.gpus() == 0 || fitsAsAsked(remote)) {
      return Optional.empty();
    }
    MemoryPlan whole = whole(remote);
    MemoryEstimate least =
        asksForStages()
            ? stages(plan, basesOfStages().getLast()).estimate()
            : whole.estimate(whole.smallest());
    return least.need().gpu() <= machine.gpuFree()
        ? Optional.empty()
        : Optional.of(
            "the GPU is too small: "
                + MemoryNeed.gigabytes(least.need().gpu())
                + " are needed and "
                + MemoryNeed.gigabytes(machine.gpuFree())
                + " are free");
  }

  private boolean asksForStages() {
    return placement.server() && plan.engine().dividesModel();
  }

  private MemoryPlan whole(boolean remote) {
    return new MemoryPlan(
        plan.config(), plan.config().device(), placement, machine, size -> holders(size, remote));
  }

  /** Whether this machine can host the run, but cannot compute its model. */
  public static boolean onlyCoordinates(RunInputs inputs) {
    return !inputs.engine().missing().isEmpty();
  }

  MachinePlan fit(boolean remote) {
    if (asksForStages()) {
      return inStages();
    }
    MemoryPlan whole = whole(remote);
    RunSize size = whole.choose().orElse(null);
    if (size == null) {
      return asStage(whole);
    }
    reportSavings(whole.wanted(), size);
    if (!placement.server() && !size.base().equals(whole.wanted().base())) {
      inputs
          .notices()
          .accept(
              Notice.caution(
                  "other workers may have a more precise base model, and this node"
                      + " validates with the quantized one; `train --set model.base="
                      + size.base().orElseThrow()
                      + "` gives all workers the same format"));
    }
    if (whole.streams(size)) {
      inputs
          .notices()
          .accept(
              Notice.of(
                  Label.MEMORY, "is short, so each validation reads the frozen model from disk"));
    }
    boolean fewer = size.workers() < placement.workers().count();
    return new MachinePlan(
        size,
        fewer ? WorkerChoice.byMemory(size.workers()) : workers(),
        whole.streams(size),
        Optional.empty(),
        whole.estimate(size),
        placement.processes());
  }

  /** They were chosen before the device was, perhaps for a GPU that is not used after all. */
  private WorkerChoice workers() {
    WorkerChoice chosen = placement.workers();
    return machine.gpus() == 0 && chosen.isForGpu() ? new WorkerChoice(chosen.count(), "") : chosen;
  }

  private MemoryPlan.Holders holders(RunSize size, boolean remote) {
    try (RunParts probe = RunBuilder.probe(inputs, plan, size)) {
      return MemoryPlan.Holders.of(probe.engine(), probe.exchange(), remote);
    }
  }

  private void reportSavings(RunSize wanted, RunSize size) {
    String savings = MemoryFit.describe(wanted, size);
    if (!savings.isEmpty()) {
      inputs.notices().accept(Notice.of(Label.MEMORY, "is short, so " + savings));
    }
  }

  /** Only a smaller base helps stages, and only if they are all here. */
  private List<RunSize> basesOfStages() {
    RunSize wanted = RunSize.of(plan.config().model(), 1);
    boolean rounds = placement.allowed().contains(Saving.BASE) && !plan.othersCanJoin();
    return rounds ? MemoryFit.bases(wanted) : List.of(wanted);
  }

  /** For a run that asks for stages. */
  private MachinePlan inStages() {
    RunSize wanted = RunSize.of(plan.config().model(), 1);
    String refusal = "";
    for (RunSize size : basesOfStages()) {
      Pipeline.Fit stages = stages(plan, size);
      if (stages.fits()) {
        reportSavings(wanted, size);
        return withStages(size, stages);
      }
      refusal = stages.refusal();
    }
    throw new ConfigException(refusal);
  }

  /** For a run whose model does not fit whole, after all savings. */
  private MachinePlan asStage(MemoryPlan whole) {
    if (!plan.suitsChains() || placement.workers().count() == 0) {
      throw whole.refusal("");
    }
    RunSize wanted = whole.wanted();
    if (!placement.server()) {
      long room = new NodeMemory(plan.config(), machine).forStage(inputs.devices().of(0), 0, 0);
      throw whole.refusal(room >= chains(plan, inputs.model()).smallest() ? "--stages auto" : "");
    }
    RunSize size = whole.smallest().base().map(wanted::withBase).orElse(wanted);
    String missing =
        ((chains(plan, inputs.model()).automatic() ? "" : "--stages auto ")
                + (plan.othersCanJoin() ? "" : "--invite"))
            .strip();
    if (!missing.isEmpty()) {
      RunPlan inviting =
          Planner.plan(plan.config(), plan.facts().with(Circumstance.INVITATION, true));
      boolean helps = inviting.suitsChains() && stages(inviting, size).fits();
      throw whole.refusal(helps ? missing : "");
    }
    Pipeline.Fit stages = stages(plan, size);
    if (!stages.fits()) {
      throw whole.refusal("");
    }
    inputs
        .notices()
        .accept(
            Notice.of(
                Label.MEMORY,
                "is too short for the whole model, so this machine is a stage and needs"
                    + " others"
                    + (size.equals(wanted) ? "" : "; " + MemoryFit.describe(wanted, size))));
    return withStages(size, stages);
  }

  private Pipeline.Fit stages(RunPlan tried, RunSize size) {
    try (RunParts probe = RunBuilder.probe(inputs, tried, size)) {
      MemoryPlan.Holders parts = MemoryPlan.Holders.of(probe.engine(), probe.exchange(), false);
      return chains(tried, probe.model()).fit(parts, placement, machine);
    }
  }

  /** Also for a run that has not asked for any. They are only counted, so no host asks them. */
  private Pipeline chains(RunPlan tried, ConfiguredModel model) {

    Supplier<WorkerNeed> none = () -> new WorkerNeed(0, 0, 0);
    return Extensions.first(
            RunExtension.class,
            e -> e.pipeline(tried, inputs.feed(), model, inputs.devices(), none))
        .orElseThrow();
  }

  private MachinePlan withStages(RunSize size, Pipeline.Fit stages) {
    return new MachinePlan(
        size, placement.workers(), true, Optional.of(stages.local()), stages.estimate(), false);
  }

  /** What one worker needs with every saving, on a machine like this one. */
  static WorkerNeed leastOfWorker(
      RunInputs inputs, RunPlan plan, ConfiguredModel model, Exchange exchange) {
    ModelSection keys = plan.config().model();
    RunSize size = RunSize.of(keys, 1).withBatch(1);
    RunSize least = keys.recompute().isEmpty() ? size.recomputed() : size;
    Engine.Setup setup =
        new Engine.Setup(
            plan,
            inputs.feed(),
            inputs.rewards().map(RewardTask.class::cast),
            model,
            least,
            false,
            inputs.devices(),
            _ -> {});
    if (model.spec().whyNotBuiltIn().isPresent()) {
      return new WorkerNeed(0, 0, 0); // Each node's PyTorch has its own ways to save.
    }
    // The others may have the built-in engine, which needs less.
    try (Engine engine =
        plan.engine() == EngineKind.TORCH
            ? new JavaEngine(setup)
            : RunBuilder.engine(setup, inputs)) {
      MemoryPlan.Holders parts = MemoryPlan.Holders.of(engine, exchange, false);
      Footprint shared = parts.engine().shared();
      long device = parts.worker().bytes(Footprint.Place.DEVICE);
      return new WorkerNeed(
          shared.bytes() - shared.bytes(Footprint.Place.DEVICE),
          parts.worker().bytes() - device,
          // Other machines have other devices.
          Math.max(0, new DeviceCosts(inputs.devices().of(0)).counted(device)));
    }
  }
}
