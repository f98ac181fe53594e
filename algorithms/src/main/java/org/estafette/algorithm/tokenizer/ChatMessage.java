package org.estafette.algorithm.tokenizer;

/**
 * One message of a conversation.
 *
 * @param role the author: "system", "user" or "assistant"
 * @param content the text
 */
public record ChatMessage(String role, String content) {}
