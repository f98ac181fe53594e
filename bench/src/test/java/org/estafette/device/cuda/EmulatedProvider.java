package org.estafette.device.cuda;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceProvider;

/** Gives runs the GPUs of an {@link Emulation} as {@code emulated:N}, while a test wants that. */
public final class EmulatedProvider implements DeviceProvider {
  private static volatile Emulation emulation;
  private static volatile int count;

  /** Installs the first GPUs of an emulation; with a count of 0, none. */
  public static void install(Emulation of, int gpus) {
    emulation = of;
    count = gpus;
  }

  @Override
  public String kind() {
    return "emulated";
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public String reason() {
    return "";
  }

  @Override
  public List<Card> gpus() {
    return IntStream.range(0, count)
        .mapToObj(i -> CudaProvider.describe(emulation.runtime, i, "emulated:" + i))
        .toList();
  }

  @Override
  public Device open(int index, ComputePrecision precision) {
    return CudaProvider.open(emulation.runtime, index, precision);
  }

  @Override
  public List<Finding> findings() {
    return List.of();
  }
}
