/**
 * Implements {@link org.estafette.device.Device} for CUDA GPUs, with bindings of the driver, NVRTC
 * and cuBLAS through {@code java.lang.foreign}. The kernels' sources are resources of this package
 * and are compiled at runtime for the GPU.
 *
 * <p>May depend on: {@code org.estafette.device}, {@code org.estafette.memory}, {@code
 * org.estafette.kernel}. Must not depend on: models, optimizers, Akka, Aeron. Other packages access
 * it only through {@link org.estafette.device.DeviceProvider}.
 *
 * <p>A worker allocates all its memory at the start: 4 bytes an element, or 6 with bfloat16, and up
 * to 64 MiB of workspace. Workers of one process share the frozen base, and the driver keeps 256
 * MiB.
 *
 * <p>The plan allows an unmeasured 0.5 GB for each of {@code --processes}. In bfloat16, a stage
 * offers two thirds of its GPU, because the coordinator counts 4 bytes an element.
 *
 * <p>The kernels avoid atomic operations, so that results repeat. On Hopper, attention would be
 * faster with {@code wgmma} than with its portable {@code mma.sync}. The tests emulate the kernels
 * on a CPU, which says nothing about speed or true races.
 */
@NullMarked
package org.estafette.device.cuda;

import org.jspecify.annotations.NullMarked;
