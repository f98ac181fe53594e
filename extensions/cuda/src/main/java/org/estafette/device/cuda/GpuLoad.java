package org.estafette.device.cuda;

/** Reports GPU utilisation. */
interface GpuLoad {
  /** Used if NVML is unavailable. */
  GpuLoad UNKNOWN = uuid -> Double.NaN;

  /**
   * The recent fraction of time in which a kernel was running, 0 … 1; NaN if unknown.
   *
   * @param uuid from {@link CudaDriver#uuid}
   */
  double busy(String uuid);

  /** The driver's own version, such as 580.65.06, which only NVML tells; empty if unknown. */
  default String driverVersion() {
    return "";
  }
}
