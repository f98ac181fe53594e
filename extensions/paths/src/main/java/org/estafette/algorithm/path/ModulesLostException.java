package org.estafette.algorithm.path;

/** Modules cannot be reached any more. The run can only continue from a checkpoint. */
public final class ModulesLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ModulesLostException(String message) {
    super(message);
  }
}
