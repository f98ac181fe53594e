/**
 * Workers without a server: relay trees and gossip over any graph, in rounds or at each worker's
 * own pace.
 *
 * <p>A {@link PeerWorker} runs a {@link PeerMailbox} on the graph of a {@link GraphView}, and a
 * {@link CoordinatedPeer} makes it follow the run's {@code RunCoordinator}. Beside that, {@link
 * PeerMembership} decides who is in the graph, {@link PeerPaces} asks the scheduler for work and
 * weights, {@link RoundsAhead} keeps the workers supplied, and {@link PeerLedger} reports whose
 * work is in the model.
 *
 * <p>Allowed here: neighbours, mixing weights, vectors, what is averaged and when. Not allowed:
 * clocks, threads, sockets, drivers, how local steps are taken.
 */
@NullMarked
package org.estafette.algorithm.peer;

import org.jspecify.annotations.NullMarked;
