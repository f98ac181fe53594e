package org.estafette.algorithm.mailbox;

import org.apiguardian.api.API;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Refusal;

/** What a mailbox did with an update. */
@API(status = API.Status.STABLE)
public sealed interface Admission {
  /** It was queued. */
  record Accepted() implements Admission {}

  /** It was queued and will be delivered together with others. */
  record Merged(Header into) implements Admission {}

  /** It replaced an older one, whose memory is released. */
  record Superseded(Header old) implements Admission {}

  /** It was refused and its memory released. */
  record Refused(Refusal reason) implements Admission {}
}
