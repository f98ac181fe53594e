/**
 * The processors that hold a worker's model and compute its training steps. Models are written once
 * against {@link org.estafette.device.Device}, which is implemented for the CPU, with the Vector
 * API and oneDNN or OpenBLAS. A {@link org.estafette.device.DeviceProvider} adds another.
 *
 * <p>May depend on: {@code org.estafette.memory}, {@code org.estafette.kernel}. Must not depend on:
 * models, optimizers, Akka, Aeron.
 */
@NullMarked
package org.estafette.device;

import org.jspecify.annotations.NullMarked;
