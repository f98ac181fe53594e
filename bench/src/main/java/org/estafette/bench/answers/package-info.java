/** Answers to held-out chats in batches, against transformers. */
@NullMarked
package org.estafette.bench.answers;

import org.jspecify.annotations.NullMarked;
