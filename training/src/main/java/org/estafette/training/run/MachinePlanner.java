package org.estafette.training.run;

import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.memory.Footprint;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.WorkerChoice;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryFit;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.memory.Saving;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.python.EnginePython;

/**
 * Fits a planned run into this machine's memory: with workers, or in an {@link OtherFit other way}.
 */
public final class MachinePlanner {
  private final RunInputs inputs;
  private final RunPlan plan;
  private final Placement placement;
  private final MemoryPlan.Machine machine;
  private final Optional<OtherFit> other;

  MachinePlanner(RunInputs inputs, Placement placement, MemoryPlan.Machine machine) {
    this.inputs = inputs;
    this.plan = inputs.plan();
    this.placement = placement;
    this.machine = machine;
    this.other = Extensions.first(RunExtension.class, e -> e.otherFit(inputs, placement, machine));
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
      String wayOut =
          placement.server()
              ? "; with --invite and no --workers, only the machines that join need it"
              : "";
      throw PlainCause.attach(new ConfigException(missing + wayOut), EnginePython.MISSING);
    }
    boolean rounds = !placement.server() && inputs.mayRoundBase();
    Placement here = placement.onDevices(inputs.engine().count());
    return new MachinePlanner(
        inputs,
        rounds ? here.allowing(Saving.BASE) : here,
        inputs.engine().machine(inputs.plan().config().device()));
  }

  /** Whether the run fits in the way that its settings ask for. */
  boolean fitsAsAsked(boolean remote) {
    return asked().map(OtherFit::fits).orElseGet(() -> whole(remote).choose().isPresent());
  }

  Optional<Settings> leaner() {
    return asked().flatMap(OtherFit::leaner);
  }

  /** A message for users if the run does not {@linkplain #fitsAsAsked fit} into the GPU. */
  Optional<String> shortageOfGpu(boolean remote) {
    if (machine.gpus() == 0 || fitsAsAsked(remote)) {
      return Optional.empty();
    }
    MemoryPlan whole = whole(remote);
    MemoryEstimate least =
        asked().map(OtherFit::least).orElseGet(() -> whole.estimate(whole.smallest()));
    return least.need().gpu() <= machine.gpuFree()
        ? Optional.empty()
        : Optional.of(
            Texts.format(
                "the GPU is too small: %s are needed and %s are free",
                MemoryNeed.gigabytes(least.need().gpu()), MemoryNeed.gigabytes(machine.gpuFree())));
  }

  private Optional<OtherFit> asked() {
    return other.filter(OtherFit::isAsked);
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
    if (asked().isPresent()) {
      return asked().get().plan();
    }
    MemoryPlan whole = whole(remote);
    RunSize size = whole.choose().orElse(null);
    if (size == null) {
      return other.orElseThrow(() -> whole.refusal("")).insteadOf(whole);
    }
    reportSavings(inputs, whole.wanted(), size);
    Consumer<Notice> notices = inputs.notices();
    if (!placement.server() && !size.base().equals(whole.wanted().base())) {
      notices.accept(
          Notice.caution(
              "other workers may have a more precise base model, and this node"
                  + " validates with the quantized one; `train --set model.base="
                  + size.base().orElseThrow()
                  + "` gives all workers the same format"));
    }
    if (whole.streams(size)) {
      notices.accept(
          Notice.of(Label.MEMORY, "is short, so each validation reads the frozen model from disk"));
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

  /** The number of workers was chosen before the device, so its reason may name an unused GPU. */
  private WorkerChoice workers() {
    WorkerChoice chosen = placement.workers();
    return machine.gpus() == 0 && chosen.isForGpu() ? new WorkerChoice(chosen.count(), "") : chosen;
  }

  private MemoryPlan.Holders holders(RunSize size, boolean remote) {
    try (RunParts probe = RunBuilder.probe(inputs, plan, size)) {
      return MemoryPlan.Holders.of(probe.engine(), probe.exchange(), remote);
    }
  }

  /** Tells the user which memory savings were needed, if any. */
  public static void reportSavings(RunInputs inputs, RunSize wanted, RunSize size) {
    String savings = MemoryFit.describe(wanted, size);
    if (!savings.isEmpty()) {
      inputs.notices().accept(Notice.of(Label.MEMORY, "is short, so " + savings));
    }
  }

  /** What one worker needs with every saving, on a machine like this one. */
  static WorkerNeed leastOfWorker(
      RunInputs inputs, RunPlan plan, ConfiguredModel model, Exchange exchange) {
    ModelSection keys = plan.config().model();
    RunSize size = RunSize.of(keys, 1).withBatch(1);
    RunSize least = keys.recompute().isEmpty() ? size.recomputed() : size;
    Engine.Setup setup = inputs.engineSetup(plan, model, least, false, _ -> {});
    if (model.spec().whyNotBuiltIn().isPresent()) {
      return new WorkerNeed(0, 0, 0); // Each node's PyTorch has its own ways to save.
    }
    // Other nodes may use the built-in engine, which needs less memory than PyTorch.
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
