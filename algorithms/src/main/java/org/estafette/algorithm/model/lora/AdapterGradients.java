package org.estafette.algorithm.model.lora;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.FrozenProducts;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The gradients of adapters. That of W is dOutᵀ·in, and W is W₀ + s·B·A; so with products as narrow
 * as the adapter's rank
 *
 * <pre>dB = s·dOutᵀ·(in·Aᵀ),   dA = s·(dOut·B)ᵀ·in</pre>
 */
final class AdapterGradients implements AdapterBackward, FrozenProducts {
  private final Device device;
  private final LanguageModel base;
  private final LoraLayout layout;
  private final Map<String, Integer> targets = new HashMap<>();

  /** Rows × rank: in·Aᵀ, then dOut·B. */
  private final DeviceVector narrow;

  /** Rows × outputs of one of several matrices. */
  private final DeviceVector columns;

  private AdapterMatrices parameters = AdapterMatrices.NONE;
  private AdapterMatrices gradient = AdapterMatrices.NONE;

  AdapterGradients(Device device, LanguageModel base, LoraLayout layout, SliceAllocator allocator) {
    this.device = device;
    this.base = base;
    this.layout = layout;
    List<LoraLayout.Target> all = layout.targets();
    long widest = 0;
    long rank = 0;
    for (int i = 0; i < all.size(); i++) {
      targets.put(all.get(i).matrix().name(), i);
      widest = Math.max(widest, all.get(i).outputs());
      rank = Math.max(rank, all.get(i).rank());
    }
    narrow = allocator.next(base.tokensAtOnce() * rank);
    columns = allocator.next(base.tokensAtOnce() * widest);
  }

  @Override
  public double lossAndGradient(
      Batch batch, DeviceVector merged, AdapterMatrices parameters, AdapterMatrices gradient) {
    this.parameters = parameters;
    this.gradient = gradient;
    return base.lossAndProducts(batch, merged, this);
  }

  @Override
  public void add(Matrices matrices, DeviceVector dOut, DeviceVector in, int rows) {
    int all = 0;
    for (int i = 0; i < matrices.names().size(); i++) {
      all += matrices.outputs().get(i);
    }
    int from = 0;
    for (int i = 0; i < matrices.names().size(); i++) {
      int outputs = matrices.outputs().get(i);
      Integer target = targets.get(matrices.names().get(i));
      if (target != null) {
        DeviceVector own = dOut;
        if (outputs < all) {
          long rest = (long) rows * all - from;
          device.copyBlock(dOut.slice(from, rest), all, columns, outputs, rows, outputs);
          own = columns;
        }
        add(target, own, outputs, in, matrices.inputs(), rows);
      }
      from += outputs;
    }
  }

  private void add(
      int target, DeviceVector dOut, int outputs, DeviceVector in, int inputs, int rows) {
    int r = layout.targets().get(target).rank();
    device.multiply(false, true, rows, r, inputs, in, parameters.a[target], false, narrow);
    device.multiply(true, false, outputs, r, rows, dOut, narrow, true, gradient.b[target]);
    device.multiply(false, false, rows, r, outputs, dOut, parameters.b[target], false, narrow);
    device.multiply(true, false, r, inputs, rows, narrow, in, true, gradient.a[target]);
  }
}
