package org.estafette.device;

import org.apiguardian.api.API;

/**
 * A block of device memory that is allocated and freed as a whole. Initially zero, aligned to at
 * least 64 bytes.
 */
@API(status = API.Status.STABLE)
public interface DeviceArena extends AutoCloseable {
  /** The whole block. */
  DeviceVector all();

  /** Frees the memory; vectors in it must not be used afterwards. Has no effect a second time. */
  @Override
  void close();
}
