/**
 * Other people's files: data sets, tokenizers, chat templates, safetensors, and the folders of
 * models and adapters. This package has what their readers share.
 *
 * <p>Allowed here and below: files, downloads in {@code hub}, and the interfaces and models of
 * {@code algorithms}. Not allowed: runs, Akka and HOCON.
 */
@NullMarked
package org.estafette.format;

import org.jspecify.annotations.NullMarked;
