package org.estafette.training.engine.torch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.device.DeviceMemoryException;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.process.ProcessFailure;

/**
 * The precision and the optional settings with which a device has proved itself.
 *
 * @param proved empty if it has failed with all
 * @param faults why better settings were passed over, for users
 * @param lost the number of precisions that it cannot compute, or has got wrong
 */
record DeviceSettings(Optional<TorchDevices.Proved> proved, List<String> faults, int lost) {
  /**
   * Tries a device. It keeps its optional settings unless it does better without them.
   *
   * @param process gives one that has not failed
   */
  static DeviceSettings find(Supplier<TorchProcess> process, TorchDevice device) {
    DeviceSettings with;
    try {
      with = attempt(process.get(), device);
    } catch (DeviceMemoryException e) {
      return failed(device, e); // A full GPU says nothing about a setting.
    } catch (ProcessFailure | ConfigException e) {
      with = failed(device, e);
    }
    if (with.lost == 0 || device.options().isEmpty()) {
      return with;
    }
    DeviceSettings without;
    try {
      without = attempt(process.get(), device.withoutOptions());
    } catch (ProcessFailure | DeviceMemoryException | ConfigException e) {
      without = failed(device, e);
    }
    if (without.proved.isEmpty() || without.lost >= with.lost) {
      return with.proved.isPresent() ? with : without;
    }
    if (with.proved.isEmpty()) {
      PrecisionRanking.candidates(device)
          .forEach(each -> TorchProof.of(process.get(), each).reject());
    }
    List<String> faults = new ArrayList<>(without.faults);
    faults.addFirst(
        Texts.format(
            "%sruns without %s, with which it failed the accuracy check (`estafette doctor"
                + " --self-test` tries again)",
            subject(device), device.optionsInWords()));
    return new DeviceSettings(without.proved, faults, without.lost);
  }

  private static DeviceSettings attempt(TorchProcess process, TorchDevice device) {
    long free = process.use(device.inPrecision(TorchDevice.FLOAT32), 1);
    int all = PrecisionRanking.candidates(device).size();
    List<TorchDevice> ranked = PrecisionRanking.of(process, device);
    List<String> faults = new ArrayList<>();
    for (TorchDevice each : ranked) {
      DeviceProof.Verdict verdict = TorchProof.of(process, each).verdict();
      if (verdict.agrees()) {
        return new DeviceSettings(
            Optional.of(new TorchDevices.Proved(each, free)),
            faults,
            all - ranked.size() + faults.size());
      }
      faults.add(
          subject(device)
              + (device.needsTiming() ? "in " + each.precision() + " " : "")
              + verdict.sentence());
    }
    return new DeviceSettings(Optional.empty(), faults, all);
  }

  private static DeviceSettings failed(TorchDevice device, RuntimeException e) {
    return new DeviceSettings(
        Optional.empty(),
        List.of(subject(device) + "cannot compute: " + TorchProcess.cause(e)),
        PrecisionRanking.candidates(device).size());
  }

  private static String subject(TorchDevice device) {
    return device.inWords() + " through PyTorch ";
  }
}
