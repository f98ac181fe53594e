/**
 * The Llama family: decoders with RMS norms, rotary positions and SwiGLU networks.
 *
 * <p>Allowed here: what such a model computes. Not allowed: files and their formats.
 */
@NullMarked
package org.estafette.algorithm.model.llama;

import org.jspecify.annotations.NullMarked;
