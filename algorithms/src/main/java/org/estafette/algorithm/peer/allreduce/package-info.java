/**
 * A compressed all-reduce among workers without a server, for gossip and relay on slow links.
 *
 * <p>All workers keep the same model, and exchange only changes to it. The model has one slice for
 * each worker, its owner. A round relays the updates of every slice along a tree to the owner, and
 * their sum back down the same tree. Together these trees are the exponential graph, and load all
 * lines equally: however many workers there are, each sends and receives less than two compressed
 * models in a round.
 *
 * <p>{@link Hops} says who sends which slices to whom, {@link SlicedModel} computes, {@link
 * ModelSlices} is the format of a message, and {@link AllReducePeer} takes the steps and waits.
 *
 * <p>Allowed here: peers, codecs, vectors. Not allowed: clocks, threads, sockets, drivers.
 */
@NullMarked
package org.estafette.algorithm.peer.allreduce;

import org.jspecify.annotations.NullMarked;
