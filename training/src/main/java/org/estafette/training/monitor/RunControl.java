package org.estafette.training.monitor;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Commands to a running run. Every method may be called from any thread. */
public interface RunControl {
  /**
   * Pauses the run. Workers stop before their next local step and keep their state; updates that
   * are already in flight are still applied. Nothing times out during a pause.
   *
   * @param by who sent the command, for the log
   */
  CompletionStage<Reply> pause(String by);

  /** Resumes a paused run where it stopped. */
  CompletionStage<Reply> resume(String by);

  /** Writes a checkpoint now. Completes when it is on disk; {@link Reply.Done} gives its path. */
  CompletionStage<Reply> checkpoint(String by);

  /** Writes a checkpoint and ends the run, as Ctrl+C does. */
  CompletionStage<Reply> stop(String by);

  /** Releases a worker, such as "worker-3", from quarantine: its next round is accepted. */
  CompletionStage<Reply> release(String worker, String by);

  /**
   * Changes configuration keys during the run. If one of them cannot be changed, none is.
   *
   * @param keys relative to {@code estafette}, with their values in HOCON
   */
  CompletionStage<Reply> change(Map<String, String> keys, String by);

  /**
   * Injects a fault.
   *
   * @param fault HOCON: a fault as in a plan, {@code {"kind": "lose", …}}, or {@code {"plan":
   *     NAME}} for a bundled plan
   */
  CompletionStage<Reply> fault(String fault, String by);

  sealed interface Reply {
    /** What was done, or why not, as text. */
    String detail();

    /** The command was carried out, or had already taken effect. */
    record Done(String detail) implements Reply {}

    /** The run's current state does not allow the command. */
    record Conflict(String detail) implements Reply {}

    /** The command names something that the run does not have, such as an unknown worker. */
    record Unknown(String detail) implements Reply {}

    /** The command is invalid for any run: an unknown key, a value out of range. */
    record Invalid(String detail) implements Reply {}

    /** The command was attempted and failed. */
    record Failed(String detail) implements Reply {}
  }
}
