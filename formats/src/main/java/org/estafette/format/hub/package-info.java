/**
 * Fetches files from the Hugging Face Hub into the cache that Python's huggingface_hub uses too.
 *
 * <p>With the same proxies and authorities it fetches a wheel from an index of Python packages.
 *
 * <p>Allowed here: names, HTTP and the cache. Not allowed: what the files mean, and thus which of
 * them are needed.
 */
@NullMarked
package org.estafette.format.hub;

import org.jspecify.annotations.NullMarked;
