/**
 * Streaming DiLoCo: a model synchronised fragment by fragment, with the result applied late.
 *
 * <p>Allowed here: flat vectors and outer rules. Not allowed: messages, time.
 */
@NullMarked
package org.estafette.algorithm.streaming;

import org.jspecify.annotations.NullMarked;
