/**
 * Push codecs, which encode what a worker sends in fewer bytes. A codec is one class that
 * implements {@link org.estafette.algorithm.codec.CodecProvider}. The sender uses it through a
 * {@link org.estafette.algorithm.codec.PushEncoder}, the receiver through a {@link
 * org.estafette.algorithm.codec.PushDecoder}.
 *
 * <p>Allowed here: vectors, devices, counter-based random numbers, what a trainer asks of a codec.
 * Not allowed: participants, messages, time.
 */
@NullMarked
package org.estafette.algorithm.codec;

import org.jspecify.annotations.NullMarked;
