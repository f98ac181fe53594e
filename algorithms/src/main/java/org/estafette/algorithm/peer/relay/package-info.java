/**
 * RelaySum (Vogels et al., 2021): sums of models, or of gradients, are passed on along a tree, so
 * that after as many rounds as the tree's diameter every worker's average includes all others
 * equally.
 *
 * <p>Allowed here: neighbours on trees, vectors, counts. Not allowed: rounds, waiting and
 * membership, which are the worker's; anything the parent package forbids.
 */
@NullMarked
package org.estafette.algorithm.peer.relay;

import org.jspecify.annotations.NullMarked;
