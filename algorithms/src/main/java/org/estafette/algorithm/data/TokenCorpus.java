package org.estafette.algorithm.data;

import java.util.List;

/**
 * Tokenized text, split into training and validation.
 *
 * @param training in blocks, which are assigned to the shards
 * @param blocks where each block of the training text begins, in ascending order; the first at 0
 * @param keys a hash of each block's content, by which it is assigned
 * @param sourceOf source of each block, an index of {@code sources}
 * @param validation text that is kept for validation
 * @param validationBytes its size as text in UTF-8
 * @param pieces the files that the tokens come from; empty if they are not known
 * @param digest see {@link TracedData#contentDigest}
 */
public record TokenCorpus(
    TokenArray training,
    long[] blocks,
    long[] keys,
    int[] sourceOf,
    List<String> sources,
    TokenArray validation,
    long validationBytes,
    List<CorpusPiece> pieces,
    String digest) {
  public TokenCorpus {
    sources = List.copyOf(sources);
    pieces = List.copyOf(pieces);
  }
}
