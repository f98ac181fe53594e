package org.estafette.training.config.rule;

/** A group of defaults that a {@code Request} asks for. */
public enum Preset {

  /** The defaults of {@code --lora}. */
  ADAPTERS,

  /** The defaults of {@code --from-scratch}, with which the known model has no weights. */
  FROM_SCRATCH,

  /** The defaults of {@code --job}, whose tasks come and go in any number. */
  JOB,

  /** The model and the data come from the user's training script. */
  SCRIPT
}
