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

  /** The devices that {@link #count} counts. None is opened for this. */
  List<Card> gpus();

  /**
   * A device that is not open.
   *
   * @param name such as {@code cuda:0}
   * @param model such as "NVIDIA GeForce RTX 3060"
   * @param bytes of its memory
   * @param software all else that its results depend on: its ID, driver, libraries and kernels
   * @param refusal why it cannot be opened, as far as that is known beforehand; usually empty
   */
  record Card(String name, String model, long bytes, List<String> software, String refusal) {
    /** Such as "NVIDIA GeForce RTX 3060 (12 GB) as cuda:0". */
    public String title() {
      return model + " (" + Math.round(bytes / (double) (1L << 30)) + " GB) as " + name;
    }
  }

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
