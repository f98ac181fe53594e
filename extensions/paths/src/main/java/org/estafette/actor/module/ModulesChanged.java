package org.estafette.actor.module;

import org.estafette.actor.protocol.ServerMessage;

/**
 * Something has happened at the module servers. Within this JVM only.
 *
 * @param overdue whether it is that a missing one has been awaited long enough
 */
record ModulesChanged(boolean overdue) implements ServerMessage.OfExtension {}
