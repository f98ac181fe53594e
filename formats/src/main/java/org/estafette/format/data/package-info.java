/**
 * Reads data: files, folders and zips become a corpus in memory or in cached token files.
 *
 * <p>Allowed here: files, and the datasets of {@code algorithms}. Not allowed: Akka, splitting or
 * distributing data, configuration.
 */
@NullMarked
package org.estafette.format.data;

import org.jspecify.annotations.NullMarked;
