package org.estafette.training.engine.torch;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.device.DeviceMemoryException;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.DeviceTrial;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.process.ProcessFailure;

/** The devices of one installation of PyTorch, as {@code doctor --self-test} tries them. */
public final class TorchTrials implements AutoCloseable {
  private TorchProcess process;

  /** Starts the engine with that Python. */
  public TorchTrials(Path python) {
    this.process = new TorchProcess(python);
  }

  /**
   * The versions of Python and the libraries, for users.
   *
   * @throws org.estafette.training.process.ProcessFailure if they cannot be imported
   */
  public String versions() {
    return process.versions().entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  /** Whether it sees a GPU. */
  public boolean hasGpu() {
    return process.devices().size() > 1;
  }

  /** Each device in each precision that a run may choose. A trial is valid only during its call. */
  public void forEach(Consumer<DeviceTrial> action) {
    List<TorchDevice> devices =
        process.devices().stream()
            .flatMap(each ->
                Stream.concat(
                    Stream.of(each.inPrecision(TorchDevice.FLOAT32)), timed(each).stream()))
            .distinct()
            .toList();
    for (TorchDevice device : devices) {
      replaceIfFailed();
      String title =
          (device.isCpu() ? "" : device.describe() + ", ")
              + "PyTorch ("
              + device.build()
              + ") in "
              + device.precision();
      action.accept(
          new DeviceTrial(
              device.name(), title, TorchProof.of(process, device), () -> speed(device)));
    }
  }

  private List<TorchDevice> timed(TorchDevice device) {
    replaceIfFailed();
    try {
      return PrecisionRanking.anew(process, device);
    } catch (ProcessFailure | DeviceMemoryException e) {
      return List.of(); // The trial in float32 reports what is wrong with the device.
    }
  }

  private void replaceIfFailed() {
    if (process.hasFailed()) {
      process = new TorchProcess(process.python());
    }
  }

  private double speed(TorchDevice device) {
    ProofModel model = ProofModel.forSpeed(!device.isCpu());
    return TorchProof.tokensPerSecond(process, device, ConfiguredThreads.processors(), model);
  }

  @Override
  public void close() {
    process.close();
  }
}
