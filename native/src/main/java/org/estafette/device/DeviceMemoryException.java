package org.estafette.device;

/**
 * Thrown if a device has too little memory; the message names the requested and the available
 * amount.
 */
public final class DeviceMemoryException extends RuntimeException {
  /** The message must name the purpose, the requested and the available bytes. */
  public DeviceMemoryException(String message) {
    super(message);
  }
}
