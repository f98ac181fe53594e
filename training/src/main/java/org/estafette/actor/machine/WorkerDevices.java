package org.estafette.actor.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.Processors;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceUse;
import org.estafette.device.Devices;
import org.estafette.kernel.GemmProviders;
import org.jspecify.annotations.Nullable;

/**
 * A node's devices. They are assigned to workers round-robin, by the worker's index. Each is opened
 * on first use and shared by its workers.
 */
public final class WorkerDevices implements AutoCloseable {
  private final List<String> names;
  private final @Nullable ComputePrecision precision;

  /** Written under this object's lock, and read without: opening a device takes seconds. */
  private final AtomicReferenceArray<@Nullable Device> open;

  /** The CPU, if it is needed beside a GPU. */
  private @Nullable Device host;

  private WorkerDevices(List<String> names, @Nullable ComputePrecision precision) {
    this.names = names;
    this.precision = precision;
    this.open = new AtomicReferenceArray<>(names.size());
  }

  /**
   * Opens the first of the configured devices.
   *
   * @param notices receives hints for the user, one sentence each
   * @throws ConfigException if a device is missing
   */
  public static WorkerDevices open(Processors config, Consumer<String> notices) {
    try {
      WorkerDevices devices = new WorkerDevices(Devices.named(config.names()), config.precision());
      Device first = devices.of(0);
      if (first.name().equals("cpu") && !GemmProviders.refusal().isEmpty()) {
        notices.accept(GemmProviders.refusal());
      }
      if (first.name().equals("cpu")
          && config.precision() == ComputePrecision.BFLOAT16
          && Devices.fastestPrecision("cpu") == ComputePrecision.FLOAT32) {
        notices.accept(
            "compute.precision=bfloat16 needs a GPU, or oneDNN with AVX512-BF16 or AMX: this CPU"
                + " computes in float32, and with device=cpu "
                + GemmProviders.preferred().title()
                + " emulates bfloat16 rounding. "
                + Devices.autoReason());
      }
      return devices;
    } catch (IllegalArgumentException e) {
      throw new ConfigException("estafette.device: " + e.getMessage());
    }
  }

  /**
   * The device of the worker with this index.
   *
   * @throws IllegalArgumentException if it is missing
   */
  public synchronized Device of(int index) {
    int which = Math.floorMod(index, open.length());
    Device device = open.get(which);
    if (device == null) {
      device = Devices.open(names.get(which), precision(which));
      open.set(which, device);
    }
    return device;
  }

  /** A device that computes in main memory. */
  public synchronized Device cpu() {
    if (of(0).name().equals("cpu")) {
      return of(0);
    }
    if (host == null) {
      host = Devices.open("cpu", ComputePrecision.FLOAT32);
    }
    return host;
  }

  public int count() {
    return names.size();
  }

  /** The usage of each open device that reports it. */
  public List<DeviceUse> uses() {
    List<DeviceUse> uses = new ArrayList<>();
    for (int i = 0; i < open.length(); i++) {
      Device device = open.get(i);
      DeviceUse use = device == null ? null : device.use();
      if (use != null) {
        uses.add(use);
      }
    }
    return uses;
  }

  /** The models of the GPUs that so many workers use. */
  public List<String> gpus(int workers) {
    return IntStream.range(0, Math.min(workers, count()))
        .mapToObj(this::of)
        .filter(device -> !device.name().equals("cpu"))
        .map(device -> device.description().split(",", 2)[0])
        .toList();
  }

  /** The device names for users; with {@code auto} the device or precision that was chosen. */
  public String describe() {
    String all = names.size() == 1 ? of(0).name() : String.join(", ", names);
    return precision == null ? all + " in " + precision(0) : all;
  }

  private ComputePrecision precision(int which) {
    return precision == null ? Devices.fastestPrecision(names.get(which)) : precision;
  }

  @Override
  public synchronized void close() {
    if (host != null) {
      host.close();
      host = null;
    }
    for (int i = 0; i < open.length(); i++) {
      Device device = open.getAndSet(i, null);
      if (device != null) {
        device.close();
      }
    }
  }
}
