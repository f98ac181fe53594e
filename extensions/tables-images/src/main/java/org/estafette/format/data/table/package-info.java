/**
 * Turns tables of numbers and categories into the rows that a model reads. {@link TableReader}
 * finds the cells, {@link LabelledTable} is for training, and {@link PredictionTable} for
 * predicting.
 *
 * <p>Allowed here: {@code file}, and the keys in {@code corpus}. Not allowed: tokens.
 */
@NullMarked
package org.estafette.format.data.table;

import org.jspecify.annotations.NullMarked;
