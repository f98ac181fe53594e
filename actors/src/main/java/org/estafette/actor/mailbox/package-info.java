/**
 * Mailbox policies as Akka mailbox types: control messages first, updates by policy. Chosen by
 * configuration; a user's own policy is named by its class.
 *
 * <p>Allowed here: Akka's dispatch interfaces, mailbox policies. Not allowed: actors' behaviour.
 */
@NullMarked
package org.estafette.actor.mailbox;

import org.jspecify.annotations.NullMarked;
