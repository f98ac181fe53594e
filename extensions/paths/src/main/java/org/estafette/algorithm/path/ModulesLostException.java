package org.estafette.algorithm.path;

/** Modules cannot be reached any more. The run can only continue from a checkpoint. */
public final class ModulesLostException extends RuntimeException {
  public ModulesLostException(String message) {
    super(message);
  }
}
