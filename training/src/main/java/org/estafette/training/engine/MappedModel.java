package org.estafette.training.engine;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.device.Device;
import org.estafette.device.ProcessMemory;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.StoredAdapter;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.model.SharedBase;
import org.jspecify.annotations.Nullable;

/**
 * A stored model to generate and evaluate with. Its weights stay in their files, and an adapter
 * stays beside its base.
 *
 * <p>{@code evaluate} needs the weights in float32 only for {@code --gradients}, averaged
 * parameters, another loss than cross-entropy, or a user's model class.
 */
public final class MappedModel implements AutoCloseable {
  private final ModelArchitecture form;
  private final SharedBase weights;
  private final Consumer<Notice> notices;
  private final @Nullable StoredAdapter adapter;

  /** Maps the weights, and converts them to the format, if one is given. */
  public MappedModel(ModelFolder folder, Optional<WeightFormat> format, Consumer<Notice> notices)
      throws IOException {
    this.form = folder.form();
    this.weights = new SharedBase(BaseWeights.unmerged(folder), format, notices);
    this.notices = Notices.once(notices);
    this.adapter = folder.adapters();
    weights.open();
  }

  /**
   * A model that takes the {@link #parameters}, and is closed before this object. If the weights do
   * not fit in memory, it streams them.
   *
   * @param architecture that of the folder; closed with the result
   */
  public LoraModel create(Device device, LanguageModel architecture) {
    return create(device, architecture, 0);
  }

  /** {@code limit} is {@code compute.memory} in bytes; 0 for what is available. */
  LoraModel create(Device device, LanguageModel architecture, long limit) {
    FrozenBase base = fits(device, architecture, limit) ? weights.on(device) : streamed(device);
    return adapter == null
        ? FrozenModels.plain(device, architecture, base)
        : FrozenModels.adapted(device, architecture, adapter.layout(), base);
  }

  private boolean fits(Device device, LanguageModel architecture, long limit) {
    long work = Float.BYTES * architecture.memory().elements();
    Footprint all = weights.footprint(weights.format(), device);
    if (!device.name().equals("cpu")) {
      DeviceCosts costs = new DeviceCosts(device);
      StoredWeights stored = weights.open();
      long rounding = costs.rounding(stored.layout(), name -> stored.get(name).bytes().byteSize());
      long arenas = work + Float.BYTES * architecture.cacheElements();
      return all.bytes(Footprint.Place.DEVICE) + rounding + costs.ofThread(arenas)
          <= device.freeBytes();
    }
    long free = limit > 0 ? limit - ProcessMemory.held() : ProcessMemory.available();
    return all.bytes() + work + ProcessMemory.LIBRARIES <= free;
  }

  private FrozenBase streamed(Device device) {
    notices.accept(
        Notice.of(
            Label.MEMORY, "is short, so the weights are read from disk each time they are used"));
    return weights.streamedOn(device);
  }

  public ModelArchitecture form() {
    return form;
  }

  /** The weights below the adapter, in the format that was asked for. */
  public StoredWeights stored() {
    return weights.open();
  }

  /** What the {@link #parameters} are; empty for a whole model. */
  public Optional<LoraLayout> adapters() {
    return Optional.ofNullable(adapter).map(StoredAdapter::layout);
  }

  /** The adapter's tensors; none for a whole model. */
  public Float32Vector parameters() throws IOException {
    return adapter == null
        ? Float32Vector.allocate(0)
        : adapter.parameters(adapter.layout().adapters());
  }

  /** The format and size of the weights, for users. */
  public String describe() {
    return weights.describe();
  }

  /** Frees the copies on devices, which must still be open. */
  @Override
  public void close() {
    weights.close();
  }
}
