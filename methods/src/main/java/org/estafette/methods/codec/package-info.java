/**
 * Codecs from papers that no run chooses by itself: quantization to optimal levels, and low rank.
 */
@NullMarked
package org.estafette.methods.codec;

import org.jspecify.annotations.NullMarked;
