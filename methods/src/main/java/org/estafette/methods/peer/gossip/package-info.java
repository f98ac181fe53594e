/**
 * Gossip over any graph: each worker mixes its vector with its neighbours', using a published
 * method. Each method is one file, with the {@link org.estafette.algorithm.peer.PeerProvider} that
 * registers it.
 *
 * <p>Allowed here: mixing weights, what is sent, kept and averaged. Not allowed: rounds,
 * membership, drivers; and no vector may be allocated after a method is constructed.
 */
@NullMarked
package org.estafette.methods.peer.gossip;

import org.jspecify.annotations.NullMarked;
