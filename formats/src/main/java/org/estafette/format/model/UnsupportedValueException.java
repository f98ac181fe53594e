package org.estafette.format.model;

/** A value of a configuration that is well formed, but that our own code cannot follow. */
final class UnsupportedValueException extends IllegalArgumentException {
  UnsupportedValueException(String message) {
    super(message);
  }
}
