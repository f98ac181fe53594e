/**
 * Modular networks for tables: a state passes through an encoder for each column or modality that a
 * row has, and is decoded after each.
 *
 * <p>Allowed here: the schema of a table and its rows. Not allowed: files, servers.
 */
@NullMarked
package org.estafette.methods.model.modular;

import org.jspecify.annotations.NullMarked;
