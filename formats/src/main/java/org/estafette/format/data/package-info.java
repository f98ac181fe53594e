/**
 * Reads data: files, folders, zips and the Hub's data sets become the data set of a run. Begin with
 * {@link TextProvider}, the provider of {@code data.kind = text}. {@link DataFiles} says which
 * files a run reads.
 *
 * <p>Each part may use those before it, and none uses this package:
 *
 * <ol>
 *   <li>{@code file}: formats, encodings and records
 *   <li>{@code folder}: the files at a path, and their splits
 *   <li>{@code corpus}: documents, and the keys of text
 *   <li>{@code hub}: data sets on the Hub
 *   <li>{@code token}: token files, and the cache of tokens
 *   <li>{@code text}: plain text that is read whole
 *   <li>{@code chat}: chats, completions and preferences
 *   <li>{@code stream}: text that is read while it is trained on
 * </ol>
 *
 * <p>Allowed here: files, and the datasets of {@code algorithms}. Not allowed: Akka, splitting or
 * distributing data, configuration.
 */
@NullMarked
package org.estafette.format.data;

import org.jspecify.annotations.NullMarked;
