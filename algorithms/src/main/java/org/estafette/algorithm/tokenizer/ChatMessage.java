package org.estafette.algorithm.tokenizer;

/** One message of a conversation. */
public record ChatMessage(String role, String content) {}
