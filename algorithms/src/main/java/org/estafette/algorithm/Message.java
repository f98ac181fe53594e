package org.estafette.algorithm;

import org.apiguardian.api.API;

/** Messages between participants: small control messages, and updates that carry tensors. */
@API(status = API.Status.STABLE)
public sealed interface Message permits Pull, KeyMessage, Update {
  /** Its sender and context. */
  Header header();
}
