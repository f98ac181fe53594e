/**
 * The processes that join a run: a node with workers, a paired machine that waits for runs, and a
 * standby for the server. Begin with {@code NodeCommand} and {@code ServerCommand}.
 *
 * <p>Allowed here: sessions, shared options, printing. Not allowed: beginning a run, which {@code
 * train} does.
 */
@NullMarked
package org.estafette.cli.node;

import org.jspecify.annotations.NullMarked;
