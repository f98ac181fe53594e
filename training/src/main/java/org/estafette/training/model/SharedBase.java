package org.estafette.training.model;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.device.Device;
import org.estafette.format.model.BaseWeights;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Footprint;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notice;

/**
 * A node's frozen weights, once for each device. They are opened when the first model needs them,
 * so that a run can compare formats without converting any.
 */
public final class SharedBase {
  private final BaseWeights files;
  private final Consumer<Notice> notices;
  private final IdentityHashMap<Device, FrozenBase> onDevices = new IdentityHashMap<>();
  private final IdentityHashMap<Device, FrozenBase> inspected = new IdentityHashMap<>();
  private final IdentityHashMap<Device, FrozenBase> streamed = new IdentityHashMap<>();
  private final Optional<WeightFormat> format;
  private final Map<Optional<WeightFormat>, StoredWeights> opened = new HashMap<>();

  public SharedBase(BaseWeights files, Optional<WeightFormat> format, Consumer<Notice> notices) {
    this.files = files;
    this.format = format;
    this.notices = notices;
  }

  /** Empty for that of the files. */
  public Optional<WeightFormat> format() {
    return format;
  }

  public Footprint footprint(Optional<WeightFormat> in, Device device) {
    long copy = device.name().equals("cpu") ? 0 : files.bytes(in);
    return files
        .footprint(in)
        .plus(Footprint.of("base", "frozen weights", Footprint.Place.DEVICE, copy));
  }

  Footprint streamedFootprint(Device device) {
    return files.streamedFootprint(format, device);
  }

  /** The size of a tensor in the format. */
  long bytes(String tensor) {
    return files.bytes(tensor, format);
  }

  WeightFormat formatOf(String tensor) {
    return files.formatOf(tensor, format);
  }

  /** The weights for models that only validate or generate, where they need not fit in memory. */
  public synchronized FrozenBase streamedOn(Device device) {
    return streamed.computeIfAbsent(device, d -> FrozenBase.streamed(d, open()));
  }

  public String describe() {
    return "frozen in " + files.describe(format);
  }

  /** Converts the weights if need be, with the caller's compute threads. */
  public StoredWeights open() {
    return open(format);
  }

  /** The same in any format. */
  synchronized StoredWeights open(Optional<WeightFormat> in) {
    return opened.computeIfAbsent(in, _ -> Uncheck.get(() -> files.open(in, notices)));
  }

  /** The weights for models that compute. */
  public synchronized FrozenBase on(Device device) {
    StoredWeights weights = open();
    // A model that needs them in float32 should not widen them twice.
    return format.isEmpty()
        ? inspected(device)
        : onDevices.computeIfAbsent(device, d -> new FrozenBase(d, weights));
  }

  /** The weights as they are stored, for models that compute nothing. */
  synchronized FrozenBase inspected(Device device) {
    return inspected.computeIfAbsent(
        device,
        d -> quantizes() ? FrozenBase.toBeQuantized(d, asStored()) : new FrozenBase(d, asStored()));
  }

  private boolean quantizes() {
    return format.filter(f -> f.block() > 1).isPresent()
        && files.bytes(format) < files.bytes(Optional.empty());
  }

  StoredWeights asStored() {
    return Uncheck.get(files::asStored);
  }

  public synchronized void close() {
    onDevices.values().forEach(FrozenBase::close);
    inspected.values().forEach(FrozenBase::close);
    streamed.values().forEach(FrozenBase::close);
    streamed.clear();
    onDevices.clear();
    inspected.clear();
    opened.clear();
  }
}
