/**
 * Keys of a cluster: the folder that holds them, how they are created and inspected, and TLS
 * between nodes. A key folder has the layout of a Kubernetes secret as cert-manager creates it.
 *
 * <p>Allowed here: Bouncy Castle (to create certificates), {@code config}'s exception, the channel
 * key. Not allowed: nodes, management, the command line. A secret leaves this package only through
 * a method that is named after it; none is logged or shown.
 */
@NullMarked
package org.estafette.training.security;

import org.jspecify.annotations.NullMarked;
