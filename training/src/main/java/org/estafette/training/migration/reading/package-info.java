/**
 * The frozen readers of text and token files for runs with {@code data.rules} 1 to 5, which {@code
 * formats} finds as a service. {@code StoredReadingTest} holds them to recorded digests.
 */
@NullMarked
package org.estafette.training.migration.reading;

import org.jspecify.annotations.NullMarked;
