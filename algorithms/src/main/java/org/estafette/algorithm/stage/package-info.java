/**
 * Pipeline stages: a model whose layers are divided over machines, which together are one worker.
 *
 * <p>Allowed here: schedules, what the stages and their driver do and say, and the placing of
 * layers. Not allowed: clocks, threads and sockets.
 */
@NullMarked
package org.estafette.algorithm.stage;

import org.jspecify.annotations.NullMarked;
