package org.estafette.actor.discovery;

/**
 * The result of checking an address.
 *
 * @param kind of the result
 * @param seen what was seen
 * @param expected what was expected; empty if there is no problem
 * @param remedy what to do; empty if there is no problem
 */
public record ProbeResult(Kind kind, String seen, String expected, String remedy) {
  /** Kinds of results. */
  public enum Kind {
    /** A node answers there. */
    OK,
    /** The name does not resolve. */
    UNRESOLVED,
    /** Connections are refused: nothing listens there. */
    REFUSED,
    /** Connections time out. */
    SILENT,
    /** There is no route to the machine. */
    NO_ROUTE,
    /** Another program listens there. */
    NOT_A_NODE,
    /** The node uses TLS, but this one does not. */
    TLS_THERE,
    /** This node uses TLS, but the other does not. */
    TLS_HERE,
    /** This node would tell the others a loopback address, which they cannot reach. */
    LOOPBACK_HERE,
    /** The node advertises another address than the one at which it was reached. */
    OTHER_ADDRESS,
    /** It listens, but does not answer. */
    NO_ANSWER
  }

  /** A check that has passed. */
  static ProbeResult ok(String seen) {
    return new ProbeResult(Kind.OK, seen, "", "");
  }

  /** The cluster at that address has keys that this node lacks. */
  public static ProbeResult closed(String at) {
    return new ProbeResult(
        Kind.TLS_THERE,
        at + " admits only nodes with its keys, and this node has none",
        "a secret, unless you have started the run on this computer",
        "give --join the invitation that the run has printed, or add --keys DIR with a folder from"
            + " `estafette keys add`; a cluster that anyone may join needs --open on the run and on"
            + " its nodes");
  }

  /** Whether there is no problem. */
  public boolean isOk() {
    return kind == Kind.OK;
  }

  /** The result as one sentence. */
  public String sentence() {
    return seen
        + (expected.isEmpty() ? "" : " (expected " + expected + ")")
        + (remedy.isEmpty() ? "" : "; " + remedy);
  }
}
