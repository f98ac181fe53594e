package org.estafette.actor.discovery;

/** The result of checking an address. {@code expected} and {@code remedy} are empty if it is OK. */
public record ProbeResult(Kind kind, String seen, String expected, String remedy) {
  public enum Kind {
    /** A node answers there. */
    OK,
    UNRESOLVED,
    REFUSED,
    SILENT,
    NO_ROUTE,
    NOT_A_NODE,
    /** The node uses TLS, but this one does not. */
    TLS_THERE,
    /** This node uses TLS, but the other does not. */
    TLS_HERE,
    /** This node would tell the others a loopback address, which they cannot reach. */
    LOOPBACK_HERE,
    /** The node advertises another address than the one at which it was reached. */
    OTHER_ADDRESS,
    NO_ANSWER
  }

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

  public boolean isOk() {
    return kind == Kind.OK;
  }

  public String sentence() {
    return seen
        + (expected.isEmpty() ? "" : " (expected " + expected + ")")
        + (remedy.isEmpty() ? "" : "; " + remedy);
  }
}
