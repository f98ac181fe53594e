/**
 * What the stages of a chain and their driver do and say, and the placing of layers. Not allowed
 * here: clocks, threads and sockets.
 */
@NullMarked
package org.estafette.algorithm.stage.chain;

import org.jspecify.annotations.NullMarked;
