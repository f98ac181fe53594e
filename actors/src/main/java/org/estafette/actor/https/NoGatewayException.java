package org.estafette.actor.https;

import java.io.IOException;
import java.util.List;

/** No address of an invitation leads to its gateway now. The message says why, for each. */
public final class NoGatewayException extends IOException {
  private static final long serialVersionUID = 1L;

  /** The most that any address has told. */
  public enum Finding {
    /** Something listens there, with another certificate than the invitation names. */
    OTHER_CERTIFICATE,
    /** The machine is there, and nothing listens. */
    PORT_CLOSED,
    NO_ANSWER
  }

  private final Finding finding;

  NoGatewayException(String message, List<DialException.Kind> kinds) {
    super(message);
    this.finding =
        kinds.contains(DialException.Kind.OTHER_CERTIFICATE)
            ? Finding.OTHER_CERTIFICATE
            : kinds.contains(DialException.Kind.REFUSED) ? Finding.PORT_CLOSED : Finding.NO_ANSWER;
  }

  public Finding finding() {
    return finding;
  }
}
