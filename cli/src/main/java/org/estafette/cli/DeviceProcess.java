package org.estafette.cli;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.cli.process.ChildJvm;
import org.estafette.device.Devices;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.kernel.VectorModule;
import org.estafette.notice.Texts;
import org.estafette.platform.Gpu;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.torch.TorchTrials;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.DeviceTrial;
import org.estafette.training.process.ProcessFailure;
import org.estafette.training.python.EnginePython;
import org.estafette.training.python.Gpus;
import org.estafette.training.python.Interpreter;

/**
 * The self-test's rows about GPUs, drivers and devices. They come from a JVM of their own, which a
 * driver may crash, and which has the flags of a worker.
 */
final class DeviceProcess {
  private static final String NAME = "devices";
  private static final String TORCH = "PyTorch";

  private DeviceProcess() {}

  /** What the child runs. */
  public static void main(String[] args) {
    VectorModule.load();
    hardware(KernelProcess::print);
    DeviceTrial.builtIn().forEach(trial -> KernelProcess.print(row(trial)));
    torch(KernelProcess::print);
    System.exit(0);
  }

  /** Tries the Pythons in the order of a run, up to the first that has what this machine has. */
  static void torch(Consumer<Finding> rows) {
    List<Interpreter> pythons;
    try {
      pythons = EnginePython.find().ranked();
    } catch (ConfigException e) {
      rows.accept(new Finding(Verdict.BAD, TORCH, String.valueOf(e.getMessage())));
      return;
    }
    if (pythons.isEmpty()) {
      rows.accept(
          new Finding(Verdict.ABSENT, TORCH, "not installed; `estafette engine install` gets it"));
    }
    for (Interpreter python : pythons) {
      try (TorchTrials trials = new TorchTrials(python.path())) {
        boolean blind = !trials.hasGpu() && !Gpus.forTraining().isEmpty();
        String found = trials.versions() + " (" + python.source() + ")";
        rows.accept(
            blind
                ? new Finding(Verdict.ABSENT, TORCH, found + ", which sees no GPU")
                : new Finding(Verdict.OK, TORCH, found));
        trials.forEach(trial -> {
          Finding row = row(trial);
          rows.accept(row);
          return row.verdict() == Verdict.OK;
        });
        if (!blind) {
          return;
        }
      } catch (ProcessFailure e) {
        rows.accept(new Finding(Verdict.BAD, TORCH, python.path() + ": " + e.getMessage()));
      }
    }
  }

  static List<Finding> findings(CheckFolder folder) {
    return KernelProcess.findings(
        folder, NAME, ChildJvm.command(folder.log(NAME), DeviceProcess.class.getName()));
  }

  private static void hardware(Consumer<Finding> rows) {
    List<Gpu> present = Gpus.present();
    present.forEach(gpu -> rows.accept(row(gpu)));
    if (!Devices.gpus().isEmpty()
        || present.stream().anyMatch(gpu -> gpu.vendor() == Gpu.Vendor.NVIDIA)) {
      Devices.providers().stream()
          .flatMap(provider -> provider.findings().stream())
          .map(f -> new Finding(f.there() ? Verdict.OK : Verdict.ABSENT, f.what(), f.found()))
          .forEach(rows);
      Devices.gpus().stream()
          .filter(gpu -> !gpu.refusal().isEmpty())
          .forEach(gpu -> rows.accept(new Finding(Verdict.ABSENT, gpu.name(), gpu.refusal())));
    } else if (present.isEmpty()) {
      rows.accept(new Finding(Verdict.ABSENT, "GPU", "none was found"));
    }
  }

  private static Finding row(Gpu gpu) {
    String found =
        Stream.of(
                gpu.describe(),
                gpu.architecture().isEmpty() ? "" : "architecture " + gpu.architecture(),
                gpu.driver().isEmpty() ? "" : "driver " + gpu.driver(),
                gpu.problem())
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(", "));
    return new Finding(gpu.problem().isEmpty() ? Verdict.OK : Verdict.ABSENT, "GPU", found);
  }

  /** Proves the device anew, which replaces the verdict that runs go by. */
  static Finding row(DeviceTrial trial) {
    String found = trial.title() + ": ";
    try {
      DeviceProof.Verdict verdict = trial.proof().proveAnew();
      found +=
          Texts.format(
              "loss off by %.1e, gradient by %.1e", verdict.lossError(), verdict.gradientError());
      if (!verdict.agrees()) {
        return new Finding(Verdict.BAD, trial.name(), found + " (" + verdict.expected() + ")");
      }
      found += "; ";
      found += Texts.format("%,.0f tokens/s", trial.speed().getAsDouble());
      String sampling = trial.sampling().get();
      found += sampling.isEmpty() ? "" : "; samples " + sampling;
      return new Finding(Verdict.OK, trial.name(), found);
    } catch (RuntimeException e) {
      return new Finding(
          Verdict.BAD, trial.name(), found + (e.getMessage() == null ? e : e.getMessage()));
    }
  }
}
