package org.estafette.algorithm.data;

/**
 * A file of a data set, or a range of a large token file, with the tokens that come from it.
 *
 * @param file its path on this machine
 * @param offset where the piece begins in the file, in bytes
 * @param bytes its length in the file
 * @param trainingTokens its tokens that are trained on
 * @param validationTokens its tokens that are held out
 */
public record CorpusPiece(
    String file, long offset, long bytes, long trainingTokens, long validationTokens) {}
