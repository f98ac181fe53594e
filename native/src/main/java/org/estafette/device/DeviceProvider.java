package org.estafette.device;

import java.util.List;

/** A kind of device other than the CPU, loaded by {@link java.util.ServiceLoader}. */
public interface DeviceProvider {
  /** The part of device names before the colon: {@code cuda}. */
  String kind();

  /**
   * Number of devices of this kind that can be opened. Never throws.
   *
   * @see #reason
   */
  int count();

  /** One sentence that explains {@link #count}, and what to do if it is 0. */
  String reason();

  /**
   * Opens a device.
   *
   * @param index index of the device, from 0
   * @throws IllegalArgumentException if it cannot be opened; the message says why
   */
  Device open(int index, ComputePrecision precision);

  /** The state of the required libraries and processors, for {@code doctor}. */
  List<Finding> findings();

  /**
   * The state of one library or processor.
   *
   * @param what name of the library or processor
   * @param there whether it is usable
   * @param found location and version, or what is missing and what to do
   */
  record Finding(String what, boolean there, String found) {}
}
