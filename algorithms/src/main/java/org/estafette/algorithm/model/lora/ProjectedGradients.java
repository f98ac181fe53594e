package org.estafette.algorithm.model.lora;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/**
 * The gradients of adapters, from that of the whole model:
 *
 * <pre>dB = s·dW·Aᵀ,   dA = s·Bᵀ·dW</pre>
 *
 * <p>This takes more time and memory than {@link AdapterGradients}, but also reaches embeddings,
 * the output matrix and tensors that are trained in full.
 */
final class ProjectedGradients implements AdapterBackward {
  private final Device device;
  private final Model base;
  private final LoraLayout layout;
  private final DeviceVector whole;
  private final DeviceVector[] matrices;
  private final DeviceVector[] originals;

  ProjectedGradients(Device device, Model base, LoraLayout layout, SliceAllocator allocator) {
    this.device = device;
    this.base = base;
    this.layout = layout;
    whole = allocator.next(base.layout().length());
    matrices = layout.matricesIn(whole);
    originals = layout.originalsIn(whole);
  }

  @Override
  public double lossAndGradient(
      Batch batch, DeviceVector merged, AdapterMatrices p, AdapterMatrices g) {
    double loss = base.lossAndGradient(batch, merged, whole);
    for (int i = 0; i < matrices.length; i++) {
      LoraLayout.Target t = layout.targets().get(i);
      DeviceVector dW = matrices[i];
      boolean transposed = t.transposed();
      device.multiply(
          transposed, true, t.outputs(), t.rank(), t.inputs(), dW, p.a[i], true, g.b[i]);
      device.multiply(
          true, transposed, t.rank(), t.inputs(), t.outputs(), p.b[i], dW, true, g.a[i]);
    }
    for (int i = 0; i < originals.length; i++) {
      device.copy(originals[i], g.copies[i]);
    }
    return loss;
  }
}
