package org.estafette.training.feature.stages;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** The frozen weights that a stage host holds: those of its latest range, and no others. */
final class StageBase implements AutoCloseable {
  @FunctionalInterface
  interface Loader {
    StoredWeights load(Layout tensors) throws IOException;
  }

  private final Device device;
  private final Loader loader;
  private final boolean shared;
  private @Nullable FrozenBase held;

  /**
   * @param shared whether other stages in this process compute with the same pages
   */
  StageBase(Device device, Loader loader, boolean shared) {
    this.device = device;
    this.loader = loader;
    this.shared = shared;
  }

  /** The tables of which a stage only reads rows: all of them, unless it has the output layer. */
  static List<String> lookedUp(Layout tensors, boolean last) {
    Set<TensorSpec> hidden =
        tensors.hidden().stream().map(h -> h.tensor()).collect(Collectors.toSet());
    return tensors.tensors().stream()
        .filter(t -> !last && t.shape().size() == 2 && !hidden.contains(t))
        .map(TensorSpec::name)
        .toList();
  }

  /** A base with these tensors. Models of other tensors must have been closed. */
  FrozenBase of(Layout tensors, boolean last) throws IOException {
    FrozenBase base = held;
    if (base == null || !base.layout().equals(tensors)) {
      close();
      // A GPU would have to copy a table for each lookup.
      boolean streams = !shared && device.name().equals("cpu");
      base =
          FrozenBase.streamed(
              device, loader.load(tensors), streams ? lookedUp(tensors, last) : List.of());
      held = base;
    }
    return base;
  }

  /** Gives the pages back at once; a mapping itself ends only when it is collected. */
  @Override
  public void close() {
    FrozenBase base = held;
    held = null;
    if (base != null) {
      base.close();
      base.layout().tensors().forEach(t -> base.stored().get(t.name()).release());
    }
  }
}
