package org.estafette.training.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.device.ComputePrecision;
import org.estafette.device.Device;
import org.estafette.device.DeviceProvider.Card;
import org.estafette.device.DeviceUse;
import org.estafette.device.Devices;
import org.estafette.kernel.GemmProviders;
import org.estafette.notice.Notice;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A node's devices. They are assigned to workers round-robin, by the worker's index. Each is opened
 * on first use and shared by its workers. Every GPU among them has passed its {@link DeviceProof}.
 */
public final class WorkerDevices implements AutoCloseable {
  private static final String CPU = "cpu";

  /** A device as it is to be opened; {@code gpu} is null for the CPU. */
  private record Choice(@Nullable Card gpu, ComputePrecision precision) {
    String name() {
      return gpu == null ? CPU : gpu.name();
    }
  }

  private final Processors config;
  private final List<Choice> choices;

  /** Written under this object's lock, and read without: opening a device takes seconds. */
  private final AtomicReferenceArray<@Nullable Device> open;

  /** The CPU, if it is needed beside a GPU. */
  private @Nullable Device host;

  private WorkerDevices(Processors config, List<Choice> choices) {
    this.config = config;
    this.choices = choices;
    this.open = new AtomicReferenceArray<>(choices.size());
  }

  /**
   * Has the configured devices prove themselves, and opens the first.
   *
   * @param notices receives hints for the user, one sentence each
   * @throws ConfigException if a device that the user has named is missing or fails
   */
  public static WorkerDevices open(Processors config, Consumer<Notice> notices) {
    try {
      List<Choice> choices =
          Devices.named(config.names()).stream()
              .map(name -> name.equals("auto") ? best(config, notices) : named(name, config))
              .toList();
      WorkerDevices devices = new WorkerDevices(config, choices);
      boolean cpu = devices.of(0).name().equals(CPU);
      if (cpu && !GemmProviders.refusal().isEmpty()) {
        notices.accept(Notice.plain(GemmProviders.refusal()));
      }
      if (cpu
          && config.precision() == ComputePrecision.BFLOAT16
          && Devices.fastestPrecision(CPU) == ComputePrecision.FLOAT32) {
        notices.accept(
            Notice.plain(
                "compute.precision=bfloat16 needs a GPU, or oneDNN with AVX512-BF16 or AMX: this"
                    + " CPU computes in float32, and with device=cpu "
                    + GemmProviders.preferred().title()
                    + " emulates bfloat16 rounding."
                    + (Devices.gpus().isEmpty() ? " " + Devices.autoReason() : "")));
      }
      return devices;
    } catch (IllegalArgumentException e) {
      throw new ConfigException("estafette.device: " + e.getMessage());
    }
  }

  /** The first GPU that proves itself and opens, or else the CPU. */
  private static Choice best(Processors config, Consumer<Notice> notices) {
    List<String> objections = new ArrayList<>();
    ComputePrecision asked = config.precision();
    Choice best =
        new Choice(null, Devices.onCpuInstead(asked == null ? ComputePrecision.BFLOAT16 : asked));
    for (Card gpu : Devices.gpus()) {
      Choice choice = onGpu(gpu, config);
      Optional<String> objection = BuiltInProofs.objection(gpu, choice.precision());
      try {
        if (objection.isEmpty()) {
          freeBytes(choice);
          best = choice;
          break;
        }
        objections.add(objection.get());
      } catch (RuntimeException e) {
        objections.add(BuiltInProofs.failure(gpu, e));
      }
    }
    String instead = best.gpu() == null ? "the CPU" : best.name();
    objections.forEach(why -> notices.accept(Notice.caution(why + "; " + instead + " takes over")));
    return best;
  }

  /** Opens a GPU for a moment, and throws if that fails or other programs have filled it. */
  private static long freeBytes(Choice choice) {
    try (Device device = Devices.open(choice.name(), choice.precision())) {
      long free = device.freeBytes();
      device.allocate("the least that a thread uses", 0).close();
      return free;
    }
  }

  private static Choice named(String name, Processors config) {
    ComputePrecision asked = config.precision();
    if (name.equals(CPU)) {
      return new Choice(null, asked == null ? Devices.fastestPrecision(CPU) : asked);
    }
    Card gpu = Devices.gpu(name);
    Choice choice = onGpu(gpu, config);
    Optional<String> objection = BuiltInProofs.objection(gpu, choice.precision());
    if (objection.isPresent()) {
      throw refusal(objection.get());
    }
    return choice;
  }

  private static Choice onGpu(Card gpu, Processors config) {
    return new Choice(
        gpu, Objects.requireNonNullElse(config.precision(), ComputePrecision.BFLOAT16));
  }

  private static IllegalArgumentException refusal(String cause) {
    return new IllegalArgumentException(cause + "; --device cpu uses the CPU instead");
  }

  /** The device of that worker; an {@link IllegalArgumentException} if it cannot be opened. */
  public synchronized Device of(int index) {
    int which = Math.floorMod(index, open.length());
    Device device = open.get(which);
    if (device == null) {
      Choice choice = choices.get(which);
      try {
        device = Devices.open(choice.name(), choice.precision());
      } catch (IllegalArgumentException e) {
        throw choice.gpu() == null ? e : refusal(BuiltInProofs.failure(choice.gpu(), e));
      }
      open.set(which, device);
    }
    return device;
  }

  /** Whether {@code auto} has ended at the CPU. */
  boolean foundNoGpu() {
    return config.automatic() && choices.getFirst().gpu() == null;
  }

  /** Of the other GPUs that prove themselves, the one with most room, if it has more than ours. */
  public Optional<String> roomierGpu() {
    Card own = choices.getFirst().gpu();
    if (own == null) {
      return Optional.empty();
    }
    Optional<String> best = Optional.empty();
    long most = of(0).freeBytes();
    for (Card gpu : Devices.gpus()) {
      Choice choice = onGpu(gpu, config);
      try {
        boolean usable =
            !gpu.equals(own) && BuiltInProofs.objection(gpu, choice.precision()).isEmpty();
        long free = usable ? freeBytes(choice) : 0;
        if (free > most) {
          most = free;
          best = Optional.of(gpu.name());
        }
      } catch (RuntimeException e) {
        // It has no room.
      }
    }
    return best;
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
    return choices.size();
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

  /** The devices for users, with the precision unless that is the configured one of a CPU. */
  public String describe() {
    String all =
        choices.stream()
            .map(choice -> choice.gpu() == null ? CPU : choice.gpu().title())
            .collect(Collectors.joining(", "));
    Optional<Choice> gpu = choices.stream().filter(choice -> choice.gpu() != null).findFirst();
    if (gpu.isPresent()) {
      return all + ", in " + gpu.get().precision() + "; " + DeviceProof.AGREES;
    }
    return config.precision() == null ? all + " in " + choices.getFirst().precision() : all;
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
