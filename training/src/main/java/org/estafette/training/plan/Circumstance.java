package org.estafette.training.plan;

/** What the command that asks for a plan knows, and the settings do not say. */
public enum Circumstance {
  /** The user has given a program for the workers of this machine. */
  PROGRAM,
  /** This machine has chosen PyTorch, though the settings leave the engine open. */
  TORCH,

  /** This node reaches the run only through its gateway. */
  GUEST,
  /** Other processes stand by for the server. */
  STANDBY,
  /** Other machines would be invited, whatever the settings say. */
  INVITATION,
  /** The run is yet to settle its length, so epochs that it cannot keep are not refused yet. */
  OPEN_LENGTH,
  /** A stored model is only measured, so it does not matter how the run exchanged. */
  MEASURING
}
