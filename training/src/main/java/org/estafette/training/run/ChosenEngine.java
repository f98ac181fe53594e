package org.estafette.training.run;

import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.torch.TorchDevices;
import org.estafette.training.engine.torch.TorchSearch;
import org.estafette.training.machine.EngineChoice;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/**
 * What a machine computes with: the built-in engine on its devices, or PyTorch on others.
 *
 * @param devices of the built-in engine; only the CPU if that does not take the steps
 * @param torch null unless PyTorch computes
 * @param missing why nothing here can compute the model; empty if something can
 * @param optional whether PyTorch was looked for, although the built-in engine would do
 */
record ChosenEngine(
    WorkerDevices devices, @Nullable TorchDevices torch, String missing, boolean optional)
    implements AutoCloseable {
  /** Chooses in two parts, so that PyTorch's imports run while the data is read. */
  static final class Search implements AutoCloseable {
    private final RunConfig config;
    private final Consumer<Notice> notices;
    private final EngineChoice choice;
    private final @Nullable TorchSearch torch;
    private @Nullable WorkerDevices devices;

    /** Throws a {@link ConfigException} if a device that the user has named is missing. */
    Search(RunPlan plan, Consumer<Notice> notices) {
      this.config = plan.config();
      this.notices = notices;
      this.choice =
          plan.engine() == EngineKind.SCRIPT ? EngineChoice.JAVA : EngineChoice.of(config);
      if (choice.want() != EngineChoice.Want.NOT) {
        this.torch = new TorchSearch(choice, config.device(), notices);
        return;
      }
      this.torch = null;
      if (!choice.reason().isEmpty()) {
        notices.accept(Notice.note("the built-in engine is used, because " + choice.reason()));
      }
      // A training script may name a GPU that the built-in engine cannot open.
      boolean programs = EngineKind.of(config) == EngineKind.SCRIPT;
      this.devices = WorkerDevices.open(programs ? Processors.CPU : config.device(), notices);
    }

    boolean requiresTorch() {
      return choice.want() == EngineChoice.Want.REQUIRED;
    }

    /**
     * @param several whether there is use for more than one device
     * @throws ConfigException if PyTorch is installed and needed, and has no working device
     */
    ChosenEngine finish(boolean several) {
      if (torch == null) {
        ChosenEngine builtIn = new ChosenEngine(Objects.requireNonNull(devices), null, "", false);
        devices = null;
        return builtIn;
      }
      // A missing PyTorch is no error yet: a coordinator without workers does not need it.
      String missing = requiresTorch() ? torch.whyMissing().orElse("") : "";
      TorchDevices found = missing.isEmpty() ? torch.devices(several).orElse(null) : null;
      WorkerDevices own =
          found == null && missing.isEmpty()
              ? torch.builtIn(config.device())
              : WorkerDevices.open(Processors.CPU, notices);
      return new ChosenEngine(own, found, missing, !requiresTorch());
    }

    @Override
    public void close() {
      if (torch != null) {
        torch.close();
      }
      if (devices != null) {
        devices.close();
      }
    }
  }

  boolean isTorch() {
    return torch != null || !missing.isEmpty();
  }

  /** The number of devices among which workers are divided. */
  int count() {
    return torch == null ? devices.count() : torch.count();
  }

  /** The first device, as named in "so the run computes on …". */
  String describe() {
    String name = torch == null ? devices.of(0).name() : torch.names();
    if (name.equals("cpu")) {
      return "the CPU, which is much slower";
    }
    return torch == null ? name + " with the built-in engine" : name;
  }

  /** Adds the outcome of the search to the settings, so that child processes do not repeat it. */
  RunConfig settle(RunConfig config) {
    if (torch != null) {
      return config.with(
          Settings.NONE.withTemporary(
              "device", torch.names(), "PyTorch passed the accuracy check on this device"));
    }
    return optional
        ? config.with(
            Settings.NONE.withTemporary("engine", "java", "PyTorch has no better device here"))
        : config;
  }

  /** The machine as it is now, with the GPUs of this engine. */
  MemoryPlan.Machine machine(Processors given) {
    MemoryPlan.Machine here = MemoryPlan.Machine.here(devices);
    TorchDevices gpus = torch == null || torch.gpus() == 0 ? null : torch;
    return new MemoryPlan.Machine(
        here.processors(),
        here.held(),
        here.available(),
        gpus == null ? here.gpus() : gpus.gpus(),
        given.ofGpu(gpus == null ? here.gpuFree() : gpus.freeBytes()),
        gpus != null && gpus.shareMemory());
  }

  @Override
  public void close() {
    if (torch != null) {
      torch.close();
    }
    devices.close();
  }
}
