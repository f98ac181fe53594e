package org.estafette.algorithm.train;

import org.estafette.device.Device;
import org.estafette.device.DeviceVector;

/** Processes a pseudo-gradient on the device before it is copied to the host. */
@FunctionalInterface
public interface PushPreparation {
  /**
   * Changes a pseudo-gradient in place. No two rounds of a run start at the same step of the same
   * shard, so the two can seed random numbers; a repeated round gets the same ones.
   */
  void prepare(Device device, DeviceVector push, int shard, long shardStep);
}
