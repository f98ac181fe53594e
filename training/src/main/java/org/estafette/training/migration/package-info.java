/**
 * Upgrades the run folders of earlier releases. No other package knows what those wrote. Begin with
 * {@link FolderFormat}.
 *
 * <p>This package needs nothing but a folder's files as text, and counts as a part of {@code
 * config}: it may use that package's subpackages, and {@code ConfigReader} uses it.
 */
@NullMarked
package org.estafette.training.migration;

import org.jspecify.annotations.NullMarked;
