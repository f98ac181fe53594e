package org.estafette.algorithm.image;

import org.estafette.algorithm.model.SliceAllocator;
import org.estafette.device.DeviceVector;
import org.estafette.device.image.ImageOps;

/** The activations of a {@link ConvNet} for a few images, as slices of one allocation. */
final class ConvNetActivations {
  final DeviceVector input;
  final DeviceVector targets;
  final DeviceVector logits;
  final DeviceVector scratch;

  /** Holds the gradient of a norm's output, and then that of its convolution's output. */
  final DeviceVector dNorm;

  final DeviceVector[] conv;
  final DeviceVector[] norm;
  final DeviceVector[] mean;
  final DeviceVector[] rstd;
  final DeviceVector[] pooled;
  final DeviceVector[] dPooled;

  ConvNetActivations(
      ImageOps ops, ConvNetConfig config, ConvNetPlan plan, SliceAllocator allocator) {
    long images = plan.images();
    int blocks = config.blocks();
    input = allocator.next(images * config.form().size());
    targets = allocator.next(images);
    logits = allocator.next(images * config.classes());
    dNorm = allocator.next(images * plan.widest);
    conv = new DeviceVector[blocks];
    norm = new DeviceVector[blocks];
    mean = new DeviceVector[blocks];
    rstd = new DeviceVector[blocks];
    pooled = new DeviceVector[blocks];
    dPooled = new DeviceVector[blocks];
    ConvNetPlan.Shapes shapes = plan.shapes(plan.images());
    long scratchSize = 0;
    for (int i = 0; i < blocks; i++) {
      int channels = config.channels().get(i);
      long planes = images * channels;
      conv[i] = allocator.next(planes * plan.area(i));
      norm[i] = allocator.next(planes * plan.area(i));
      mean[i] = allocator.next(planes);
      rstd[i] = allocator.next(planes);
      pooled[i] = allocator.next(planes * plan.windows[i].count());
      dPooled[i] = allocator.next(planes * plan.windows[i].count());
      scratchSize = Math.max(scratchSize, ops.convolutionScratch(shapes.convolutions()[i]));
      scratchSize = Math.max(scratchSize, 2L * channels);
    }
    scratch = allocator.next(Math.toIntExact(scratchSize));
  }

  /** The input of a block. */
  DeviceVector in(int block) {
    return block == 0 ? input : pooled[block - 1];
  }
}
