/**
 * Users' training processes, in PyTorch or anything else: starting them, their protocol, and the
 * trainer that hands them a worker's rounds.
 *
 * <p>Allowed here: sockets, shared memory, child processes. Not allowed: actors, runs.
 */
@NullMarked
package org.estafette.training.process;

import org.jspecify.annotations.NullMarked;
