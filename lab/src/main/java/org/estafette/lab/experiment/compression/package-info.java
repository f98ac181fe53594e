/**
 * What is claimed of compressed communication, one class per method, on small problems.
 *
 * <p>Allowed here: the algorithms with their codecs, seeded randomness. Not allowed: hard-coded
 * results.
 */
@NullMarked
package org.estafette.lab.experiment.compression;

import org.jspecify.annotations.NullMarked;
