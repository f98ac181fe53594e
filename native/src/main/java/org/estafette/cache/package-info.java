/**
 * What Estafette keeps on a machine and can make or fetch again. {@link
 * org.estafette.cache.CacheFiles} writes it, and {@link org.estafette.cache.Cache} keeps it within
 * one bound. Installations that run side by side share these folders, so their names and locks
 * stay.
 *
 * <p>Not allowed: anything else of Estafette but {@code platform}.
 */
@NullMarked
package org.estafette.cache;

import org.jspecify.annotations.NullMarked;
