/**
 * A {@link org.estafette.algorithm.mailbox.Mailbox} is a method: it decides what becomes of
 * updates. An {@link org.estafette.algorithm.mailbox.UpdateQueue} in front of it orders the updates
 * that arrive while their receiver is busy. {@code actors} wraps queues as Akka mailboxes, and the
 * simulator uses them directly.
 *
 * <p>Allowed here: updates. Not allowed: Akka, locks.
 */
@NullMarked
package org.estafette.algorithm.mailbox;

import org.jspecify.annotations.NullMarked;
