package org.estafette.algorithm;

/** What became of a worker's message. */
public sealed interface Outcome {
  /**
   * The worker joined or repeated its request; nothing was pushed.
   *
   * @param incarnation of the worker when it sent the last push that is in the parameters; 0 if the
   *     server knows of none
   * @param applied that push's sequence number
   */
  record Welcome(int incarnation, long applied) implements Outcome {
    /** For a worker none of whose pushes is known to be applied. */
    public Welcome() {
      this(0, 0);
    }

    /** Whether the parameters include that push of the worker, provided it was valid. */
    public boolean includes(int senderIncarnation, long sequence) {
      return senderIncarnation == incarnation && sequence <= applied;
    }
  }

  /**
   * The push was applied.
   *
   * @param version the server's version afterwards
   * @param staleness versions published between the pull and the application
   * @param weight factor applied to it by the plan and the staleness policy
   */
  record Applied(long version, long staleness, double weight) implements Outcome {}

  /**
   * The push was refused and changed nothing.
   *
   * @param detail what was seen and what was expected
   */
  record Refused(Refusal reason, String detail) implements Outcome {}
}
