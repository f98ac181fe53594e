package org.estafette.algorithm.mailbox;

import org.apiguardian.api.API;
import org.estafette.algorithm.method.MethodProvider;

/**
 * Creates mailboxes of one policy; {@code estafette.mailbox} gives its name. A user's policy may
 * also be a class that implements {@link UpdateQueue}, named by {@code policy} in a section of
 * {@code estafette.mailboxes}.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface MailboxProvider extends MethodProvider {
  /**
   * An empty mailbox.
   *
   * @throws IllegalArgumentException if an option is missing or wrong; the message is shown to the
   *     user
   */
  UpdateQueue create(QueueOptions options);
}
