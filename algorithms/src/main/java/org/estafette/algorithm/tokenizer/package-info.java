/**
 * Tokenizers: text to the numbers that language models read, and back.
 *
 * <p>Allowed here: texts, and the contents of a tokenizer's files. Not allowed: reading these
 * files, models, datasets.
 */
@NullMarked
package org.estafette.algorithm.tokenizer;

import org.jspecify.annotations.NullMarked;
