package org.estafette.device.cuda;

import org.estafette.notice.Texts;

/**
 * Thrown if a call to a CUDA library fails. The message contains the function, the error code with
 * its name and meaning, and the attempted operation.
 */
final class CudaException extends RuntimeException {
  private final int code;

  CudaException(String function, int code, String meaning, String doing) {
    super(Texts.format("%s: error %d, %s, while %s", function, code, meaning, doing));
    this.code = code;
  }

  CudaException(String message, Throwable cause) {
    super(message, cause);
    this.code = -1;
  }

  int code() {
    return code;
  }
}
