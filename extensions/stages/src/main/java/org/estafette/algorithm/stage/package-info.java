/**
 * Pipeline stages: a model whose layers are divided over machines, which together are one worker.
 *
 * <p>Allowed here: the schedules, which users may write too and whose options every run records.
 * The chains that follow them are in the extension {@code stages}.
 */
@NullMarked
package org.estafette.algorithm.stage;

import org.jspecify.annotations.NullMarked;
