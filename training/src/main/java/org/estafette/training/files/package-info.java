/**
 * The files of a run on other machines: their manifest, serving them, and the cache of a node.
 *
 * <p>Allowed here: digests and files. Not allowed: sockets and actors; see {@link FileSource}.
 */
@NullMarked
package org.estafette.training.files;

import org.jspecify.annotations.NullMarked;
