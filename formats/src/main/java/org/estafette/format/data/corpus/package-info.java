/**
 * Reads the documents at the paths of a run, for text, chats and tokens alike. {@link TextRequest}
 * has the keys that say how, {@link TextSources} opens the paths, and {@link CorpusStream} reads
 * each of them.
 *
 * <p>Allowed here: {@code file} and {@code folder}. Not allowed: tokenizing, downloads.
 */
@NullMarked
package org.estafette.format.data.corpus;

import org.jspecify.annotations.NullMarked;
