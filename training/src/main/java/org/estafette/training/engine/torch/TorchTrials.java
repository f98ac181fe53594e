package org.estafette.training.engine.torch;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.device.DeviceMemoryException;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.DeviceTrial;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.process.ProcessFailure;

/** The devices of one installation of PyTorch, as {@code doctor --self-test} tries them. */
public final class TorchTrials implements AutoCloseable {
  private final Path python;
  private final ProcessSlot slot = new ProcessSlot();

  /** The engine starts with the first question. */
  public TorchTrials(Path python) {
    this.python = python;
  }

  /**
   * The versions of Python and the libraries, for users.
   *
   * @throws org.estafette.training.process.ProcessFailure if they cannot be imported
   */
  public String versions() {
    return process().versions().entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  /** Whether it sees a GPU. */
  public boolean hasGpu() {
    return process().devices().size() > 1;
  }

  /**
   * Each device in each precision that a run may choose, and again without its optional settings if
   * one of these fails.
   *
   * @param passes carries out a trial, which is valid only during that call
   */
  public void forEach(Predicate<DeviceTrial> passes) {
    for (TorchDevice device : process().devices()) {
      if (!passesAll(device, passes) && !device.options().isEmpty()) {
        var _ = passesAll(device.withoutOptions(), passes);
      }
    }
  }

  private boolean passesAll(TorchDevice device, Predicate<DeviceTrial> passes) {
    List<TorchDevice> timed = timed(device);
    boolean all = timed.containsAll(PrecisionRanking.candidates(device));
    for (TorchDevice each :
        Stream.concat(Stream.of(device.inPrecision(TorchDevice.FLOAT32)), timed.stream())
            .distinct()
            .toList()) {
      String card = each.isCpu() ? "" : each.describe() + ", ";
      String title = card + "PyTorch (" + each.build() + ") in " + each.settings();
      DeviceProof proof = TorchProof.of(process(), each);
      Supplier<String> sampling = () -> TorchProof.sampling(process(), each);
      all &= passes.test(new DeviceTrial(each.name(), title, proof, () -> speed(each), sampling));
    }
    return all;
  }

  private List<TorchDevice> timed(TorchDevice device) {
    try {
      return PrecisionRanking.anew(process(), device);
    } catch (ProcessFailure | DeviceMemoryException e) {
      return List.of(); // The trial in float32 reports what is wrong with the device.
    }
  }

  private TorchProcess process() {
    return slot.of(python);
  }

  private double speed(TorchDevice device) {
    ProofModel model = ProofModel.forSpeed(!device.isCpu());
    return TorchProof.tokensPerSecond(process(), device, ConfiguredThreads.processors(), model);
  }

  @Override
  public void close() {
    slot.close();
  }
}
