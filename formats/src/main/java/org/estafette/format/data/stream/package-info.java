/**
 * Reads a large corpus block by block while it is trained on. Files are cut into {@link Pieces},
 * and a {@link BlockPlan} groups these into blocks, which a node makes itself or fetches from its
 * coordinator. Begin with {@link StreamedCorpus}.
 *
 * <p>Allowed here: all other parts of {@code data}. Not allowed: the providers, Akka.
 */
@NullMarked
package org.estafette.format.data.stream;

import org.jspecify.annotations.NullMarked;
