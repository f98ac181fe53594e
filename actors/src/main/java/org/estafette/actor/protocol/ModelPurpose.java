package org.estafette.actor.protocol;

/** Why the run sends its model to a worker. The code travels in the model's {@code answers}. */
public enum ModelPurpose {
  /** The worker's process is to evaluate the model. */
  EVALUATE(0),
  /** All scripts are out of data, and continue after their loops with this model. */
  RELEASE(1),
  /** The run is over, and this is its final model. */
  FINAL(2),
  /** The node's scorer is to load the model. Only for workers that {@link NodeFacts#validates}. */
  SCORE(3);

  private final int code;

  ModelPurpose(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  public static ModelPurpose of(long code) {
    for (ModelPurpose purpose : values()) {
      if (purpose.code == code) {
        return purpose;
      }
    }
    return EVALUATE;
  }
}
