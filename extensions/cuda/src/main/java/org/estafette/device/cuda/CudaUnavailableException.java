package org.estafette.device.cuda;

/** Thrown if a CUDA library or GPU cannot be used; the message is one sentence that says why. */
final class CudaUnavailableException extends Exception {
  CudaUnavailableException(String message) {
    super(message);
  }

  CudaUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
