package org.estafette.actor.mailbox;

import org.estafette.algorithm.Header;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;

/**
 * A message that carries an update. Mailbox policies see only these. Send it with {@code tell},
 * never through a message adapter, which would hide it from the mailbox.
 */
public interface UpdateEnvelope {
  /** The update, owned by whoever holds this message. */
  Update update();

  /** The same message with another update, as a policy may merge or replace updates. */
  Object with(Update update);

  /** The message that informs the actor of an update that its mailbox has refused. */
  Object refused(Header header, Refusal reason);

  /** The message that informs the actor that its mailbox cannot deliver updates any more. */
  Object failed(RuntimeException cause);
}
