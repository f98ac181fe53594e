package org.estafette.training.feature.stages;

import java.util.List;
import java.util.Optional;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryFit;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.NodeMemory;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.Planner;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.run.MachinePlanner;
import org.estafette.training.run.OtherFit;
import org.estafette.training.run.RunBuilder;
import org.estafette.training.run.RunInputs;
import org.estafette.training.run.RunParts;

/** Fits a run into this machine in stages: because it asks for them, or for lack of memory. */
public final class StageFit implements OtherFit {
  private final RunInputs inputs;
  private final RunPlan plan;
  private final Placement placement;
  private final MemoryPlan.Machine machine;

  public StageFit(RunInputs inputs, Placement placement, MemoryPlan.Machine machine) {
    this.inputs = inputs;
    this.plan = inputs.plan();
    this.placement = placement;
    this.machine = machine;
  }

  @Override
  public boolean isAsked() {
    return placement.server() && plan.engine().dividesModel();
  }

  @Override
  public boolean fits() {
    return bases().stream().anyMatch(size -> stages(plan, size).fits());
  }

  @Override
  public MemoryEstimate least() {
    return stages(plan, bases().getLast()).estimate();
  }

  @Override
  public MachinePlan plan() {
    String refusal = "";
    for (RunSize size : bases()) {
      StageMemoryPlan stages = stages(plan, size);
      if (stages.fits()) {
        MachinePlanner.reportSavings(inputs, wanted(), size);
        return withStages(size, stages);
      }
      refusal = stages.refusal();
    }
    throw new ConfigException(refusal);
  }

  @Override
  public MachinePlan insteadOf(MemoryPlan whole) {
    if (!StageChoice.suits(plan) || placement.workers().count() == 0) {
      throw whole.refusal("");
    }
    RunSize wanted = whole.wanted();
    if (!placement.server()) {
      long room =
          StageParts.bytesForStage(
              new NodeMemory(plan.config(), machine), inputs.devices().of(0), 0, 0);
      throw whole.refusal(
          room >= chains(plan, inputs.model()).smallest() ? advice("--stages auto") : "");
    }
    RunSize size = whole.smallest().base().map(wanted::withBase).orElse(wanted);
    String missing =
        ((StagesSection.of(plan.config()).automatic() ? "" : "--stages auto ")
                + (plan.othersCanJoin() ? "" : "--invite"))
            .strip();
    if (!missing.isEmpty()) {
      RunPlan inviting =
          Planner.plan(plan.config(), plan.facts().with(Circumstance.INVITATION, true));
      boolean helps = StageChoice.suits(inviting) && stages(inviting, size).fits();
      throw whole.refusal(helps ? advice(missing) : "");
    }
    StageMemoryPlan stages = stages(plan, size);
    if (!stages.fits()) {
      throw whole.refusal("");
    }
    tell(
        "is too short for the whole model, so this machine is a stage and needs others"
            + (size.equals(wanted) ? "" : "; " + MemoryFit.describe(wanted, size)));
    return withStages(size, stages);
  }

  private static String advice(String options) {
    return options + ", which lets other machines take some of its layers";
  }

  @Override
  public Optional<Settings> leaner() {
    if (!StagesSection.isStashChosen(plan.config().settings()) || hasRoomForStash()) {
      return Optional.empty();
    }
    tell(
        (plan.othersCanJoin() ? "of the nodes is unknown" : "is short")
            + ", so stages.schedule is flush, which needs less than stash");
    return Optional.of(
        Settings.NONE.withDerived(
            "stages.schedule", "flush", "stages.schedule = stash may need too much memory"));
  }

  /**
   * Local stages must fit without any saving. Stages on other nodes must need no more memory than
   * with a flush.
   */
  private boolean hasRoomForStash() {
    return plan.othersCanJoin()
        ? chains(plan, inputs.model()).cutsStepsForAllStages()
        : stages(plan, wanted()).fitsWithoutSavings();
  }

  private void tell(String ofMemory) {
    inputs.notices().accept(Notice.of(Label.MEMORY, ofMemory));
  }

  private RunSize wanted() {
    return RunSize.of(plan.config().model(), 1);
  }

  /**
   * The sizes to try. Only a smaller base helps stages, and only if they are all on this machine.
   */
  private List<RunSize> bases() {
    boolean rounds = placement.allowed().contains(Saving.BASE) && !plan.othersCanJoin();
    return rounds ? MemoryFit.bases(wanted()) : List.of(wanted());
  }

  private StageMemoryPlan stages(RunPlan tried, RunSize size) {
    try (RunParts probe = RunBuilder.probe(inputs, tried, size)) {
      MemoryPlan.Holders parts = MemoryPlan.Holders.of(probe.engine(), probe.exchange(), false);
      return new StageMemoryPlan(chains(tried, probe.model()), parts, placement, machine);
    }
  }

  /**
   * The chains that a run would have, even if it has not asked for any. They serve only for
   * estimates, so no host asks them for a worker's needs.
   */
  private ConfiguredStages chains(RunPlan tried, ConfiguredModel model) {
    return new ConfiguredStages(
        tried, inputs.feed(), model, inputs.devices(), () -> new WorkerNeed(0, 0, 0));
  }

  private MachinePlan withStages(RunSize size, StageMemoryPlan stages) {
    return new MachinePlan(
        size, placement.workers(), true, Optional.of(stages.local()), stages.estimate(), false);
  }
}
