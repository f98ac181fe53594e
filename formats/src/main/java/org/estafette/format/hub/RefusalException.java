package org.estafette.format.hub;

import org.estafette.format.ModelFileException;

/** The Hub does not give a model to this user, who may still have it in the cache. */
final class RefusalException extends ModelFileException {
  private final String answer;

  /**
   * @param answer what the Hub has answered, without advice
   */
  RefusalException(String message, String answer) {
    super(message);
    this.answer = answer;
  }

  String answer() {
    return answer;
  }
}
