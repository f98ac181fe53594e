/**
 * The part of the migration that needs a run's checkpoints, metrics or data. {@link FolderUpgrade}
 * upgrades a folder on disk. Checkpoints carry checksums and stay as they are, so what they lack is
 * derived whenever they are read.
 */
@NullMarked
package org.estafette.training.migration.folder;

import org.jspecify.annotations.NullMarked;
