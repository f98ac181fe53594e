/**
 * Lists the files of a folder or zip, and decides which split each belongs to. Begin with {@link
 * FolderScanner} and {@link FolderLayout}. {@link DataSetName} tells a name on the Hub from a path.
 *
 * <p>Allowed here: {@code file}. Not allowed: tokenizing, downloads.
 */
@NullMarked
package org.estafette.format.data.folder;

import org.jspecify.annotations.NullMarked;
