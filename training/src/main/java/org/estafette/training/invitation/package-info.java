/**
 * Invitations to a run: their text, and what the run's folder keeps to check them.
 *
 * <p>Allowed here: secrets, certificates and their files. Not allowed: sockets and actors.
 */
@NullMarked
package org.estafette.training.invitation;

import org.jspecify.annotations.NullMarked;
