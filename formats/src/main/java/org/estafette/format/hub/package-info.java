/**
 * Fetches files from the Hugging Face Hub into the cache that Python's huggingface_hub uses too.
 *
 * <p>Allowed here: names, HTTP and the cache. Not allowed: what the files mean, and thus which of
 * them are needed.
 */
@NullMarked
package org.estafette.format.hub;

import org.jspecify.annotations.NullMarked;
