package org.estafette.training.process;

import java.util.OptionalLong;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.FlatVector;

/**
 * A trainer whose steps are taken by the user's script. The script has code after its loop, which
 * needs the run's model rather than its own.
 */
public interface ExternalTrainer extends LocalTrainer {
  /** Says whom to tell of the script's loops. Call it before the first round. */
  void connect(LoopContact run);

  /** Whether the script asks for the run's model at the end of its loop. */
  boolean wantsModel();

  /** Asks the script for the parameters that it has made. Any thread may use the result. */
  InitialParameters ownParameters();

  /** How many epochs the script has ended, if it is out of data and waits for the model. */
  OptionalLong outOfData();

  /** Whether a script that is out of data has asked to end the whole run. */
  boolean stopsRun();

  /**
   * Gives the model to a script whose loop is over, and waits until it begins another loop.
   *
   * @throws ProcessFailure an orderly one if the script ends instead
   */
  void release(FlatVector model);

  /**
   * Gives the script the run's final model, and waits for its end; only {@link #close} may follow.
   *
   * @param interrupted whether the run was stopped before it had finished
   * @throws ProcessFailure if the code after the script's loop fails
   */
  void finish(FlatVector model, boolean interrupted);
}
