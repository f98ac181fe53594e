package org.estafette.format.tokenizer;

/**
 * The tokens of a text, and where each stands in it.
 *
 * @param starts index of each token's first character
 * @param ends index just after each token's last character
 */
public record LocatedTokens(int[] tokens, int[] starts, int[] ends) {}
