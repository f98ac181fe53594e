package org.estafette.actor.pretrained;

/** Thrown if a {@code config.json} asks for an unsupported feature, which the message names. */
final class UnknownModelException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  UnknownModelException(String message) {
    super(message);
  }
}
