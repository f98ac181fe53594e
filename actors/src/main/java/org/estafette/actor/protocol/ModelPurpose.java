package org.estafette.actor.protocol;

/**
 * Why the run sends its model to a worker's process or scorer. It travels in the model's {@code
 * answers}.
 */
public enum ModelPurpose {
  /** The process is to evaluate it. */
  EVALUATE(0),
  /** All scripts are out of data, and go on with it after their loops. */
  RELEASE(1),
  /** The run is over. */
  FINAL(2),
  /** The node's scorer is to load it. Only for workers that {@link NodeFacts#validates}. */
  SCORE(3);

  private final int code;

  ModelPurpose(int code) {
    this.code = code;
  }

  /** Its number on the wire. */
  public int code() {
    return code;
  }

  /** The purpose with that number. */
  public static ModelPurpose of(long code) {
    for (ModelPurpose purpose : values()) {
      if (purpose.code == code) {
        return purpose;
      }
    }
    return EVALUATE;
  }
}
