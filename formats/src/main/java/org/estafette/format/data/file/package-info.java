/**
 * Reads one file: its format, compression and encoding, and its records in JSON, CSV, Parquet or
 * Arrow. Begin with {@link DataFile} and {@link Records}.
 *
 * <p>Allowed here: the libraries of these formats, and ranges of files on the Hub. Not allowed: the
 * other parts of {@code data}.
 */
@NullMarked
package org.estafette.format.data.file;

import org.jspecify.annotations.NullMarked;
